# Runs every suite of test/suites.txt, including those marked `weekly`, and the Kubernetes conformance tests, with
# upstream releases.
name: suites
on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: suites-${{ github.ref }}
jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      suites: ${{ steps.list.outputs.suites }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - id: list
        run: echo "suites=[$(awk '/^[a-z]/ { print "\"" $1 "\"" }' test/suites.txt | paste -sd,)]" >>"$GITHUB_OUTPUT"

  suite:
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        suite: ${{ fromJSON(needs.list.outputs.suites) }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
          # The suite previous-release installs an earlier commit.
          fetch-depth: 0
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with:
          node-version: 24
      - run: sudo env "PATH=$PATH" make lab
      - name: Check that the providers, binaries and images are upstream releases, not lab substitutes
        run: sudo env "PATH=$PATH" lab/substitutes
      # The suite readme-rust needs cargo. The runner's cargo is a rustup proxy, and root has no toolchain of its own.
      - run: sudo env "PATH=$PATH" "RUSTUP_HOME=$HOME/.rustup" make e2e "SUITE=$SUITE"
        env:
          SUITE: ${{ matrix.suite }}

  conformance:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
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
      - run: sudo env "PATH=$PATH" test/conformance
