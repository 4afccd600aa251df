# shellcheck shell=bash
# Installs the Pulumi CLI, its Node language host and the command and tls provider plugins into the cache. Sourced.

PULUMI_RELEASE=https://github.com/pulumi/pulumi/releases/download/v$PULUMI
PULUMI_ARCHIVE=$PULUMI_RELEASE/pulumi-v$PULUMI-linux-${ARCH/amd64/x64}.tar.gz

# tools_are_there: succeeds if the Pulumi CLI and the command and tls plugins are in the cache and up to date.
tools_are_there() {
  pulumi_is_current && plugin_is_current command "$PULUMI_COMMAND" && plugin_is_current tls "$PULUMI_TLS"
}

# pulumi_is_current: succeeds if Pulumi is installed. A language host from source must have the current lab/node-host.
pulumi_is_current() {
  local host=$CACHE/pulumi/$PULUMI/pulumi-language-nodejs
  [[ -e ${host%/*} ]] && { [[ ! -e $host-built ]] || cmp -s "$LAB/node-host" "$host"; }
}

# tools_install: installs $CACHE/pulumi/$PULUMI/{pulumi,pulumi-language-nodejs}, and both plugins in $CACHE/pulumi-home.
tools_install() {
  pulumi_is_current || rm -rf "$CACHE/pulumi/$PULUMI"
  make_once "$CACHE/pulumi/$PULUMI" pulumi_get
  plugin_install command "$PULUMI_COMMAND"
  plugin_install tls "$PULUMI_TLS"
}

# pulumi_download DIR PROGRAM...: downloads Pulumi's release, and extracts each PROGRAM into DIR. Fails if the download
# fails.
pulumi_download() {
  local programs=("${@:2}")
  unpack "$1" "$PULUMI_ARCHIVE" "$PULUMI_RELEASE/pulumi-$PULUMI-checksums.txt" "${programs[@]/#/pulumi/}"
}

pulumi_get() {
  local dir=$1 installed version
  if installed=$(command -v pulumi) && command -v pulumi-language-nodejs >/dev/null; then
    version=$(PULUMI_SKIP_UPDATE_CHECK=true pulumi version)
    if [[ $version == v3.* ]] && at_least "v$PULUMI" "$version"; then
      say "using the installed pulumi $version"
      ln -s "$installed" "$(command -v pulumi-language-nodejs)" "$dir"
      return
    fi
  fi
  pulumi_download_or_build "$dir"
}

pulumi_download_or_build() {
  local dir=$1 module=github.com/pulumi/pulumi variable=github.com/pulumi/pulumi/sdk/v3/go/common/version.Version
  pulumi_download "$dir" pulumi pulumi-language-nodejs && return
  say "building pulumi $PULUMI and its Node.js language host from Go modules"
  GO_LDFLAGS="-X $variable=v$PULUMI" go_build "$dir" $module/pkg/v3 "v$PULUMI" pulumi=$module/pkg/v3/cmd/pulumi
  GO_LDFLAGS="-X $variable=$PULUMI_NODEJS" node_host_build "$dir"
}

# node_host_build DIR: builds the Node.js language host from an old release of the SDK. Some Go proxies do not serve
# three of its dependencies, so the build switches to the successors that later releases of the SDK use.
node_host_build() {
  local sdk=github.com/pulumi/pulumi/sdk/v3 source
  source=$(go_source $sdk "v$PULUMI_NODEJS")
  sed -i 's#github.com/tweekmonster/luser#os/user#; s#sourcegraph.com/sourcegraph/appdash#github.com/pulumi/appdash#' \
    "$source"/go/common/{tools/paths,workspace/paths,util/cmdutil/trace}.go
  # The host's proxy drops newer calls and fields, such as resource hooks, so the program connects to Pulumi directly.
  sed -i 's#fmt.Sprintf("127.0.0.1:%d", handle.Port), pipes#req.GetMonitorAddress(), pipes#' \
    "$source/nodejs/cmd/pulumi-language-nodejs/main.go"
  logged plain_go -C "$source" mod edit -droprequire=github.com/tweekmonster/luser \
    -droprequire=sourcegraph.com/sourcegraph/appdash -require=github.com/go-git/go-git/v5@v5.19.4 \
    -require=github.com/pulumi/appdash@v0.0.0-20231130102222-75f619a67231
  GO_REPLACE="replace $sdk => $source" go_build "$1" $sdk "v$PULUMI_NODEJS" \
    pulumi-language-nodejs-built=$sdk/nodejs/cmd/pulumi-language-nodejs
  cp "$LAB/node-host" "$1/pulumi-language-nodejs"
}

# plugin_install NAME VERSION: installs a Pulumi provider plugin, or the lab's test double of it if the download fails.
# A test double is rebuilt when its sources change. An installed upstream plugin is never replaced.
plugin_install() {
  local dir=$CACHE/pulumi-home/plugins/resource-$1-v$2
  ! plugin_is_current "$@" || return 0
  make_once "$dir.new" plugin_get "$1" "$2"
  rm -rf "$dir"
  mv -T "$dir.new" "$dir"
}

# plugin_is_current NAME VERSION: succeeds if the upstream plugin, or an up-to-date test double of it, is installed.
plugin_is_current() {
  local dir=$CACHE/pulumi-home/plugins/resource-$1-v$2 source
  [[ -x $dir/pulumi-resource-$1 ]] || return 1
  source=$(cat "$dir/source" 2>/dev/null) || source=unknown
  [[ $source == vendor || $source == "double $(key "$LAB/doubles")" ]]
}

# plugin_get DIR NAME VERSION: does not use `pulumi plugin install`, which verifies a download only if the caller passes
# its SHA-256.
plugin_get() {
  local dir=$1 name=$2 version=$3 base=https://github.com/pulumi/pulumi-$2/releases/download/v$3
  local installed=$HOME/.pulumi/plugins/resource-$name-v$version doubles
  if [[ -x $installed/pulumi-resource-$name ]]; then
    say "using the installed plugin $name $version"
    cp -a "$installed/." "$dir"
    echo vendor >"$dir/source"
  elif unpack "$dir" "$base/pulumi-resource-$name-v$version-linux-$ARCH.tar.gz" \
    "$base/pulumi-${name}_${version}_checksums.txt" "pulumi-resource-$name"; then
    echo vendor >"$dir/source"
  else
    doubles=$CACHE/doubles/$(key "$LAB/doubles")
    make_once "$doubles" doubles_build
    cp "$doubles/pulumi-resource-$name" "$dir"
    echo "double $(key "$LAB/doubles")" >"$dir/source"
  fi
}

doubles_build() {
  say "cannot download Pulumi's provider plugins; building the lab's test doubles instead (1 to 2 min)"
  # Use the same flags as the build of Pulumi, so that Go's build cache is reused for shared packages.
  go_compile -C "$LAB/doubles" build -trimpath -ldflags '-s -w' -o "$1/" ./cmd/...
  say "built the test doubles after $SECONDS s"
}
