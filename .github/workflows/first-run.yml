# Runs the README's first run on three virtual machines, with unmodified cloud images and the real repositories.
name: first-run
on:
  push:
    branches: [main]
  # Images and repositories change without a commit.
  schedule:
    - cron: 17 4 * * 1
  workflow_dispatch:
permissions: {}
concurrency:
  group: first-run-${{ github.ref }}
jobs:
  first-run:
    name: ${{ matrix.system }}
    # The machines need 9 GB of memory, which the runners of public repositories have.
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        include:
          - system: ubuntu-24.04
            image: https://cloud-images.ubuntu.com/releases/24.04/release/ubuntu-24.04-server-cloudimg-amd64.img
          - system: ubuntu-26.04
            image: https://cloud-images.ubuntu.com/releases/26.04/release/ubuntu-26.04-server-cloudimg-amd64.img
          - system: rocky-9
            image: https://dl.rockylinux.org/pub/rocky/9/images/x86_64/Rocky-9-GenericCloud-Base.latest.x86_64.qcow2
          - system: rocky-10
            image: https://dl.rockylinux.org/pub/rocky/10/images/x86_64/Rocky-10-GenericCloud-Base.latest.x86_64.qcow2
    defaults:
      run:
        shell: bash
    env:
      SYSTEM: ${{ matrix.system }}
      IMAGE: ${{ matrix.image }}
      # The state and the machines exist only during this job.
      PULUMI_CONFIG_PASSPHRASE: first-run
      KUBECONFIG: ${{ github.workspace }}/kubeconfig.yaml
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with:
          node-version: 24
      - uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0; without a command, only installs Pulumi
        with:
          pulumi-version: 3.281.0
      - name: Start the machines
        timeout-minutes: 15
        run: .github/first-run-machines.sh "$IMAGE"
      - run: npm ci && npm link
      - run: pulumi login --local
      - name: Create the stack
        run: |
          settings=()
          if [[ $SYSTEM == rocky-* ]]; then
            echo 'install: { mode: packages, selinuxPermissive: true }' >"$RUNNER_TEMP/settings.yaml"
            settings=(--settings "$RUNNER_TEMP/settings.yaml")
          fi
          mkdir ../prod && cd ../prod
          kubeadm-ha init --ssh admin@192.0.2.11,192.0.2.12,192.0.2.13 "${settings[@]}"
      - run: npm install && pulumi up --yes
        working-directory: ../prod
        timeout-minutes: 30
      - name: Check that three nodes are Ready and serve logs
        working-directory: ../prod
        timeout-minutes: 5
        run: |
          (umask 077 && pulumi stack output kubeconfig --show-secrets >"$KUBECONFIG")
          for node in cp-1 cp-2 cp-3; do
            kubectl wait --for=condition=Ready --timeout=60s "node/$node"
            kubectl --namespace kube-system logs --tail=3 "kube-apiserver-$node" | grep .
          done
      - name: Show the machines' logs
        if: failure()
        timeout-minutes: 3
        run: |
          for i in 1 2 3; do
            echo "::group::cp-$i"
            sudo tail -n 50 "/var/log/libvirt/qemu/cp-$i-console.log" || true
            ssh -o BatchMode=yes -o ConnectTimeout=5 "admin@192.0.2.1$i" sudo journalctl --no-pager -n 500 || true
            echo "::endgroup::"
          done
