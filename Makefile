# Run `make` to list the targets. The lab is a real cluster in system containers on this machine (docs/lab.md).
STACK ?= lab
export STACK
MAKEFLAGS += --no-print-directory
MODULES := node_modules/.package-lock.json

.PHONY: ready help up preview status backup drill replace down kubeconfig doctor lab
.PHONY: check test e2e suites test-all bench

help: ## List the targets
	@awk -F ':.*## ' '/^[a-z0-9-]+:.*## / { printf "  make %-12s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

up: ready ## Create or update the cluster in stacks/Pulumi.$STACK.yaml (STACK=lab); asks before recreating all machines
	@lab/pulumi up --yes --skip-preview --suppress-outputs
	@lab/summary

preview: lab $(MODULES) ## Show what `make up` would change
	@lab/preview

status: $(MODULES) ## Check the cluster's health and suggest fixes
	@lab/kubeadm-ha status

replace: lab $(MODULES) ## Replace a running or lost machine (MACHINE=cp-1)
	@lab/replace

backup: lab $(MODULES) ## Back up etcd now, and list the newest backup of each machine
	@lab/kubeadm-ha backup

drill: $(MODULES) ## Inject machine failures under load, and report the effect on clients (ONLY=leader-killed)
	@lab/kubeadm-ha drill --break-this-cluster $(if $(ONLY),--only $(ONLY)) $(if $(PICTURE),--picture $(PICTURE))

down: ## Remove the cluster, even if it is broken or only partly created
	@lab/down

kubeconfig: ## Write kubeconfig.yaml and print the export command for it
	@lab/kubeconfig

doctor: ## Check this machine's prerequisites, and show what `make up` would install
	@lab/doctor

lab: ## Install the container engine, and download or build Pulumi, the images and the binaries
	@lab/setup

check: $(MODULES) ## Run the type checker and the linters
	@npm run --silent check

test: $(MODULES) ## Run the linters, the unit and integration tests, and the smoke test
	@test/run check unit integration smoke

e2e: $(MODULES) ## Run a suite from test/suites.txt (SUITE=backup), or the suites that cover a change (SINCE=commit)
	@test/run $(or $(SUITE),$(if $(SINCE),--since '$(SINCE)'))

suites: $(MODULES) ## List the suites that `make e2e SINCE=commit` would run, and why
	@node -r ts-node/register/transpile-only tools/suites/main.ts '$(SINCE)'

test-all: $(MODULES) ## Run each non-weekly suite that has not passed at this commit or since SINCE=commit (hours)
	@test/run --all

bench: lab $(MODULES) ## Compare creation and upgrades with plain kubeadm, and time latency, previews, large stacks and a full cluster
	@test/bench/run

# Runs `npm ci` in parallel with the lab's setup.
ready:
	@$(MAKE) --jobs=2 lab $(MODULES)

$(MODULES): package-lock.json
	@npm ci --ignore-scripts --no-audit --no-fund --loglevel=error
