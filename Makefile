# Everything there is to do here; `make` lists it. The lab is a real cluster in system containers on this machine.
STACK ?= lab
export STACK
MAKEFLAGS += --no-print-directory
MODULES := node_modules/.package-lock.json

.PHONY: ready help up preview status backup drill replace down kubeconfig doctor lab check test e2e test-all bench

help: ## this list
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-12s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

up: ready ## a cluster as stacks/Pulumi.$STACK.yaml describes it (STACK=lab); asks before it recreates all machines
	@lab/pulumi up --yes --skip-preview
	@echo "kubectl: eval \"\$$(make kubeconfig$(patsubst %, STACK=%,$(filter-out lab,$(STACK))))\""

preview: lab $(MODULES) ## what `make up` would change
	@lab/preview

status: $(MODULES) ## how the cluster is, and what is to be done
	@lab/kubeadm-ha status

replace: lab $(MODULES) ## put a new machine in the place of one that lives or is lost (MACHINE=cp-1)
	@lab/replace

backup: lab $(MODULES) ## save etcd now, and list the newest backup of each machine
	@lab/kubeadm-ha backup

drill: $(MODULES) ## have machines fail under load, one after the other, and say what clients saw (ONLY=leader-killed)
	@lab/kubeadm-ha drill --break-this-cluster $(if $(ONLY),--only $(ONLY)) $(if $(PICTURE),--picture $(PICTURE))

down: ## take the cluster away, whatever state it is in
	@lab/down

kubeconfig: ## write kubeconfig.yaml and print the export line
	@lab/kubeconfig

doctor: ## what this machine has, lacks, and what would be done about it
	@lab/doctor

lab: ## engine, Pulumi, images and binaries of the lab, in the cache
	@lab/setup

check: $(MODULES) ## types, style and shell
	@npm run --silent check

test: $(MODULES) ## linters, unit and integration tests, and one smoke cluster
	@test/run check unit integration smoke

e2e: $(MODULES) ## one suite of test/suites.txt (SUITE=upgrade)
	@test/run $(SUITE)

test-all: $(MODULES) ## every test, including all suites (several hours)
	@test/run --all

bench: lab $(MODULES) ## the time to a cluster, against the same done by hand; and what previews cost
	@test/bench/run

# npm installs while the lab is built.
ready:
	@$(MAKE) --jobs=2 lab $(MODULES)

$(MODULES): package-lock.json
	@npm ci --ignore-scripts --no-audit --no-fund --loglevel=error
