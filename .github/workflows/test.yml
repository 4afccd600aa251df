# Runs the linters and unit tests, and the integration suites, the smoke suite and the CNI examples with upstream releases.
name: test
on:
  pull_request:
  push:
    branches: [main]
  workflow_dispatch:
permissions: {}
concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
jobs:
  unit:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        node: [20, 22, 24]
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with:
          node-version: ${{ matrix.node }}
      - run: npm ci --ignore-scripts
      - name: Use the oldest Pulumi SDK on Node 20, and the newest on Node 24
        if: matrix.node != 22
        run: npm install --no-save --ignore-scripts "@pulumi/pulumi@$SDK"
        env:
          SDK: ${{ matrix.node == 20 && '3.248.0' || 'latest' }}
      - run: npm run check
      - run: npm test

  smoke:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with:
          node-version: 24
      # The lab machines are system containers, which only root can start.
      - run: sudo env "PATH=$PATH" make lab
      - name: Check that the providers, binaries and images are upstream releases, not lab substitutes
        run: sudo env "PATH=$PATH" lab/substitutes
      - run: sudo env "PATH=$PATH" make e2e SUITE="integration vm-changes key-changes lifecycle smoke"

  cni:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        cni: [cilium, calico]
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with:
          node-version: 24
      - run: sudo env "PATH=$PATH" make lab
      - name: Check that the providers, binaries and images are upstream releases, not lab substitutes
        run: sudo env "PATH=$PATH" lab/substitutes
      - run: sudo env "PATH=$PATH" test/cni-example ${{ matrix.cni }}
