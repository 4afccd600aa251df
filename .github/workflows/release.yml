# Publishes the package to npm when a tag v<version> is pushed. The version must match package.json. The package is
# published without a token: https://docs.npmjs.com/trusted-publishers
name: release
on:
  push:
    tags: ["v*"]
permissions: {}
jobs:
  publish:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
      id-token: write # for trusted publishing, which also adds provenance if the repository is public
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with:
          node-version: 24 # trusted publishing needs npm 11.5.1 or later
      - run: npm ci --ignore-scripts
      - name: Check that the tag matches package.json and CHANGELOG.md
        run: |
          version=$(node -p 'require("./package.json").version')
          [[ $GITHUB_REF_NAME == "v$version" ]] ||
            { echo "tag $GITHUB_REF_NAME does not match version $version in package.json"; exit 1; }
          newest=$(grep -m1 '^## ' CHANGELOG.md)
          [[ "$newest " == "## $version "* ]] ||
            { echo "the first entry in CHANGELOG.md is '$newest'; expected: $version"; exit 1; }
      - run: npm run check:types && npm run test:unit
      - name: Build, and remove the script that package managers would list as an install script
        run: npm run build && npm pkg delete scripts.prepare
      - name: Set the package's repository URL, which must match the provenance
        run: npm pkg set "repository.url=git+https://github.com/$GITHUB_REPOSITORY.git"
      - name: Publish with the npm tag `latest`, `next` for a prerelease, or `release-X.Y` for an older release line
        run: |
          version=${GITHUB_REF_NAME#v}
          latest=$(npm view kubeadm-ha version 2>view.txt) || grep -q E404 view.txt || { cat view.txt; exit 1; }
          if [[ $version == *-* ]]; then tag=next
          elif [[ $(printf '%s\n' "${latest/-/\~}" "$version" | sort -V | tail -n 1) == "$version" ]]; then tag=latest
          else tag=release-${version%.*}; fi
          npm publish --access public --tag "$tag"
