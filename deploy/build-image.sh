#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Builds the container image without a daemon and without a base image: mmdebstrap makes a Debian root, npm installs the package, and
# buildah puts both together.
set -euo pipefail
umask 022

usage() {
  cat <<'TEXT'
usage: deploy/build-image.sh [flags] NAME

Builds the image NAME, such as registry.example/countersign:0.1.0, for the processor of this machine.

flags:
  --tarball FILE         the file that npm pack made (default: pack this clone)
  --npm-package NAME     also install this npm package, such as @aws-sdk/client-kms@3; may be repeated
  --debian-package NAME  also install this Debian package, such as curl; may be repeated
  --suite NAME           Debian's release (default: that of this machine, or stable)
  --mirror SOURCE        URL or sources.list line of a Debian mirror; may be repeated (default: those of this machine, or Debian's)
TEXT
}

fail() {
  printf 'build-image.sh: %s\nhint: %s\n' "$1" "$2" >&2
  exit 2
}

here=$(cd "$(dirname "$0")" && pwd)
name='' tarball='' suite='' mirrors=() npm_packages=()
# Node.js requires libstdc++6 and libatomic1.
debian_packages=ca-certificates,git,libstdc++6,libatomic1

while (($# > 0)); do
  case $1 in
    --help | -h) usage && exit 0 ;;
    --tarball | --npm-package | --debian-package | --suite | --mirror)
      (($# > 1)) || fail "$1 requires a value" 'see deploy/build-image.sh --help'
      case $1 in
        --tarball) tarball=$(realpath -m -- "$2") ;;
        --npm-package) npm_packages+=("$2") ;;
        --debian-package) debian_packages+=",$2" ;;
        --suite) suite=$2 ;;
        --mirror) mirrors+=("$2") ;;
      esac
      shift
      ;;
    -*) fail "unknown flag \"$1\"" 'see deploy/build-image.sh --help' ;;
    *)
      [[ -z $name ]] || fail "unexpected argument \"$1\"" 'give one name'
      name=$1
      ;;
  esac
  shift
done
[[ -n $name ]] || fail 'the name of the image is missing' 'for example: deploy/build-image.sh registry.example/countersign:0.1.0'
[[ -z $tarball || -f $tarball ]] || fail "\"$tarball\" does not exist" 'npm pack makes this file'
[[ -n $tarball || -f $here/../scripts/build.ts ]] || fail 'this folder is not in a clone of Countersign' 'name the package with --tarball'
for program in buildah mmdebstrap npm; do
  command -v "$program" >/dev/null || fail "$program is not installed" 'run: apt-get install buildah mmdebstrap npm; or build deploy/Containerfile on a base image'
done

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
context=$work/context
mkdir -p "$context/app" "$context/bin"

install_package() {
  [[ -n $tarball ]] || tarball=$work/$(cd "$here/.." && npm pack --silent --pack-destination "$work" | tail -n 1)
  npm install --prefix "$context/app" --omit=dev --include=optional --ignore-scripts --no-audit --no-fund --no-save --loglevel=error \
    "$tarball" "${npm_packages[@]}"
  # This file names the registry and the folders of this machine.
  rm -f "$context/app/node_modules/.package-lock.json"
  local nodes=("$context"/app/node_modules/node-linux-*/bin/node)
  [[ -f ${nodes[0]} ]] || fail 'npm installed no Node.js for this machine' 'build on Linux with an x64 or arm64 processor'
  ln -s "${nodes[0]#"$context"}" "$context/bin/node"
  ln -s /app/node_modules/countersign/cli/launcher.cjs "$context/bin/countersign"
  install -m 755 "$here/entrypoint.sh" "$context/bin/entrypoint"
}

# Prints a sources.list line for each source of this machine that serves Debian's own packages for the suite.
own_mirrors() {
  apt-get indextargets --format 'deb $(REPO_URI) $(CODENAME) main' 'Origin: Debian' 'Component: main' 'Created-By: Packages' |
    grep -E " $suite(-updates|-security)? main\$" | sort -u
}

make_root() {
  [[ -n $suite ]] || suite=$(. /etc/os-release && [[ ${ID-} == debian ]] && echo "${VERSION_CODENAME:-stable}" || echo stable)
  ((${#mirrors[@]} > 0)) || mapfile -t mirrors < <(own_mirrors)
  # The proxies, certificates and date checks that apt uses on this machine.
  apt-config dump | grep -iE '^Acquire::(https?::|Check-|Retries)' >"$work/apt.conf" || true
  # The hooks add the user, let Git read a checkout that a CI runner made as another user, and remove what describes this machine.
  mmdebstrap --variant=essential --include="$debian_packages" --aptopt="$work/apt.conf" \
    --dpkgopt='path-exclude=/usr/share/man/*' --dpkgopt='path-exclude=/usr/share/info/*' --dpkgopt='path-exclude=/usr/share/locale/*' \
    --dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-include=/usr/share/doc/*/copyright' \
    --customize-hook='echo countersign:x:65532:65532::/home/countersign:/bin/sh >>"$1/etc/passwd"' \
    --customize-hook='echo countersign:x:65532: >>"$1/etc/group"' \
    --customize-hook='install -d -o 65532 -g 65532 "$1/home/countersign" "$1/state"' \
    --customize-hook='chroot "$1" git config --system safe.directory "*"' \
    --customize-hook='chroot "$1" find / -xdev -type f -perm /6000 -exec chmod a-s {} +' \
    --customize-hook='cd "$1" && rm -rf etc/hostname etc/resolv.conf etc/apt/sources.list* etc/apt/apt.conf.d/99mmdebstrap var/lib/apt/lists/*_*' \
    "$suite" "$work/root.tar" "${mirrors[@]}"
  # A container gets its devices from the runtime, and only root could unpack them.
  mmtarfilter --path-exclude='/dev/*' <"$work/root.tar" >"$context/root.tar"
}

install_package
make_root
# Inside another container, the default storage driver often cannot mount. The driver vfs works everywhere.
if ! buildah info >/dev/null 2>&1; then
  export STORAGE_DRIVER=vfs
  echo 'note: the image is stored with the driver vfs: set STORAGE_DRIVER=vfs for further commands of buildah' >&2
fi
buildah build --isolation chroot --pull-never --file "$here/Containerfile.scratch" --tag "$name" "$context"
