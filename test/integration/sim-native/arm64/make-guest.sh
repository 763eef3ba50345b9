#!/usr/bin/env bash
# make-guest.sh DIR: unpacks Debian 13 for ARM64 into DIR/root, beside a kernel and an initrd that boot it.
# apt keeps its state in DIR, so this needs no chroot, binfmt or foreign dpkg architecture.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
dir=$(realpath -m "$1")
# shellcheck source=/dev/null
source .ci/tools.sh
install_emulator "$dir/rust"
[ "$dir/initrd.cpio" -nt "$0" ] && [ "$dir/initrd.cpio" -nt "$here/init.sh" ] && exit

mkdir -p "$dir"/{apt/{lists,archives}/partial,root/{usr/{bin,sbin,lib},proc,dev,tmp},initrd/root}
cd "$dir"
touch apt/status
# shellcheck disable=SC2016
mirror=${DEBIAN_MIRROR:-$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)}
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] ${mirror:?set DEBIAN_MIRROR} trixie main" >apt/sources.list
options=(-o APT::Architecture=arm64 -o APT::Architectures=arm64 -o Dir::State="$dir/apt" -o Dir::Cache="$dir/apt"
  -o Dir::State::status="$dir/apt/status" -o Dir::Etc::SourceList="$dir/apt/sources.list" -o Dir::Etc::SourceParts=-)
apt-get "${options[@]}" -qq update
apt-get "${options[@]}" -qq --download-only --no-install-recommends install \
  busybox-static coreutils dash gdb-minimal libatomic1 libstdc++6
for name in bin sbin lib; do ln -sfn "usr/$name" "root/$name"; done
for file in apt/archives/*.deb; do dpkg-deb --fsys-tarfile "$file" | tar -xC root --keep-directory-symlink; done
echo '127.0.0.1 localhost' >root/etc/hosts
printf '%s\n' root:x:0: nogroup:x:65534: >root/etc/group
printf '%s\n' root:x:0:0::/tmp:/bin/sh nobody:x:65534:65534::/:/bin/sh >root/etc/passwd

if [ ! -e vmlinuz ]; then
  kernel=$(apt-cache "${options[@]}" depends linux-image-arm64 | awk '/Depends: linux-image/ { print $2 }')
  apt-get "${options[@]}" -qq download "$kernel"
  dpkg-deb -x "$kernel"_*.deb kernel
  order=0
  for name in virtio_mmio netfs 9pnet 9pnet_virtio 9p; do
    order=$((order + 1))
    find kernel -name "$name.ko.xz" -exec xz -dc {} + >"initrd/$order.ko"
  done
  cp kernel/boot/vmlinuz-* vmlinuz
  rm -r kernel "$kernel"_*.deb
fi
cp root/usr/bin/busybox initrd/
install -m 755 "$here/init.sh" initrd/init
(cd initrd && find . | cpio --quiet -o -H newc) >initrd.cpio
