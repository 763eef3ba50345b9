#!/busybox sh
# shellcheck shell=sh disable=SC2154
# The guest's first process. It mounts two folders of the host, and runs the scripts that the console names.
# The kernel's command line sets $shared, which has the same path on both sides.
set -e
for module in /*.ko; do /busybox insmod "$module"; done
/busybox mount -t 9p -o trans=virtio,cache=loose,msize=512000 root /root
/busybox mount -t proc proc /root/proc
/busybox mount -t devtmpfs dev /root/dev
/busybox mkdir /root/dev/shm
/busybox ln -s /proc/self/fd /root/dev/fd
/busybox ln -s fd/2 /root/dev/stderr
for name in tmp dev/shm; do /busybox mount -t tmpfs tmpfs "/root/$name"; done
/busybox mkdir -p "/root$shared"
/busybox mount -t 9p -o trans=virtio,cache=mmap,msize=512000 shared "/root$shared"
/busybox ip link set lo up
[ -L /root/bin/sed ] || /busybox chroot /root /bin/busybox --install -s /bin

set +e
export PATH=/usr/bin:/usr/sbin:/opt/dissent/bin HOME=/tmp NODE_COMPILE_CACHE=/var/cache/node
while echo "exit code $?" && read -r script; do
  /busybox chroot /root /bin/sh "$script"
done
