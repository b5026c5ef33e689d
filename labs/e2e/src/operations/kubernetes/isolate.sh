#!/bin/bash
# Shields this machine from a Kubernetes node, and then runs its arguments. It must be the first process of new network,
# mount, pid, UTS and cgroup namespaces, in a scratch directory. Any command that fails stops it.
set -euo pipefail
if [ $$ != 1 ] || [ -n "$(ip -o address)" ]; then
  echo 'This script needs namespaces of its own.' >&2
  exit 2
fi

mount --make-rprivate /
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t cgroup2 cgroup2 /sys/fs/cgroup
for path in /run /var/log /var/lib /opt /usr/libexec; do
  mkdir -p "root$path"
  mount --bind "root$path" "$path"
done
mount --make-shared /var/lib

# Hides a file behind one with this line.
cover() {
  mkdir -p "root${1%/*}"
  echo "$2" >"root$1"
  mount --bind "root$1" "$1"
}

# No namespace contains these settings, and the kubelet writes them unless they have its values.
for path in /proc/sys/vm /proc/sys/kernel; do
  mount --bind "$path" "$path"
  mount -o remount,bind,ro "$path"
done
cover /proc/sys/vm/overcommit_memory 1
cover /proc/sys/kernel/panic 10
cover /proc/sys/kernel/panic_on_oops 1

hostname node
cover /etc/hosts '127.0.0.1 localhost'
cover /etc/resolv.conf 'nameserver 127.0.0.1'

# Both ends of each veth pair are in here, so no packet leaves.
ip link set lo up
ip link add node type veth peer name nowhere
ip address add 10.200.0.1/24 dev node
ip link set nowhere up
ip link set node up
ip route add default dev node

# A machine outside the cluster. It has routes to the node and to load balancers, but none to pods and services.
ip netns add outside
ip link add gateway type veth peer name outside netns outside
ip address add 10.201.0.1/24 dev gateway
ip link set gateway up
ip -netns outside -batch - <<END
link set lo up
address add 10.201.0.2/24 dev outside
link set outside up
route add 10.200.0.1 via 10.201.0.1
route add 192.0.2.0/24 via 10.201.0.1
END

exec "$@"
