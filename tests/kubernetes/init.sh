#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: none
# Boots the virtual machine of machine.py as a Kubernetes node. All output goes to the console.
# The kubelet changes the settings of its kernel, so this script refuses to run on other machines.
set -eu
export PATH=/usr/local/bin:/usr/sbin:/usr/bin

[ -e /proc/cmdline ] || mount -t proc proc /proc
grep -qw jsl-test-node /proc/cmdline || {
	echo "$0 runs only in the virtual machine of make check-kubernetes" >&2
	exit 1
}
mount -t sysfs sysfs /sys
mount -t cgroup2 -o nsdelegate cgroup2 /sys/fs/cgroup
mount -t tmpfs tmpfs /run
mount --make-rshared /
hostname node
# The kubelet needs a clock rate, which this kernel does not report. Pods with user namespaces
# need one mount of /proc in which nothing is covered.
printf 'processor : 0\ncpu MHz : 1000.0\n' >/run/cpuinfo
mount --bind /run/cpuinfo /proc/cpuinfo
mount --mkdir -t proc proc /run/proc
tr -d - </proc/sys/kernel/random/uuid >/etc/machine-id

mount --mkdir --bind /usr/lib/uml/modules /usr/lib/modules
modprobe -a overlay veth
ip link set lo up
ip link set vec0 up
ip address add 10.200.0.2/24 dev vec0
ip route add default via 10.200.0.1
echo 1 >/proc/sys/net/ipv4/ip_forward
echo '127.0.0.1 localhost' >/etc/hosts
: >/etc/resolv.conf

mkdir -p /etc/cni/net.d
cat >/etc/cni/net.d/pods.conflist <<END
{"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "ptp", "ipam":
	{"type": "host-local", "subnet": "10.200.1.0/24", "routes": [{"dst": "0.0.0.0/0"}]}}]}
END
cat >/etc/containerd/config.toml <<END
version = 3
debug.level = "warn"
[plugins]
"io.containerd.cri.v1.images".pinned_images.sandbox = "localhost/pause:test"
"io.containerd.cri.v1.runtime".cni.bin_dirs = ["/usr/lib/cni"]
[plugins."io.containerd.cri.v1.runtime".containerd.runtimes.runc]
runtime_type = "io.containerd.runc.v2"
options.BinaryName = "crun"
END
cat >/etc/kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {x509: {clientCAFile: /srv/cert.pem}}
clusterDNS: [10.200.0.1]
clusterDomain: cluster.local
makeIPTablesUtilChains: false
runtimeRequestTimeout: 10m
END

# These daemons can fill the only processor while they replace pods, so the pods get precedence.
echo +cpu >/sys/fs/cgroup/cgroup.subtree_control
mkdir /sys/fs/cgroup/system
echo 15 >/sys/fs/cgroup/system/cpu.weight
echo $$ >/sys/fs/cgroup/system/cgroup.procs
containerd &
for _ in $(seq 600); do [ -S /run/containerd/containerd.sock ] || sleep 1; done
for image in /srv/*.tar; do
	ctr --connect-timeout 10m --namespace k8s.io images import --local "$image"
done
exec catatonit -- kubelet --kubeconfig /srv/kubeconfig --config /etc/kubelet.yaml --node-ip 10.200.0.2 \
	--housekeeping-interval 1m
