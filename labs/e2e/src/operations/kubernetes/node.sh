#!/bin/bash
# Runs a Kubernetes cluster of one node, behind isolate.sh. Argument: the directory with Debian's unpacked containerd.
set -euo pipefail
if [ $$ != 1 ] || ! mountpoint -q /proc/sys/kernel/panic; then
  echo 'Start this script through isolate.sh.' >&2
  exit 2
fi
runtime=$1
address=10.200.0.1
pods=10.244.0.0/24

start() {
  { "$@" &>"/var/log/$1.log" || tail -n 20 "/var/log/$1.log" >"/run/$1.failed"; } &
}

await() {
  until "$@" &>/dev/null; do
    if cat /run/*.failed 2>/dev/null; then exit 1; fi
    sleep 2
  done
}

token=$(openssl rand -hex 16)
echo "$token,admin,admin,system:masters" >tokens.csv
openssl genrsa -out accounts.key 2048
install -m 600 /dev/stdin "$KUBECONFIG" <<END
apiVersion: v1
kind: Config
clusters: [{ name: test, cluster: { server: 'https://$address:6443', certificate-authority: $PWD/pki/apiserver.crt } }]
users: [{ name: admin, user: { token: '$token' } }]
contexts: [{ name: test, context: { cluster: test, user: admin } }]
current-context: test
END

start etcd --data-dir /var/lib/etcd
start kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address $address --cert-dir pki \
  --token-auth-file tokens.csv --service-cluster-ip-range 10.96.0.0/24 --kubelet-preferred-address-types InternalIP \
  --service-account-issuer https://$address:6443 --service-account-key-file accounts.key \
  --service-account-signing-key-file accounts.key

mkdir cni
cat >cni/pods.conflist <<END
{
  "cniVersion": "1.0.0",
  "name": "pods",
  "plugins": [{ "type": "ptp", "ipam": { "type": "host-local", "subnet": "$pods", "routes": [{ "dst": "0.0.0.0/0" }] } }]
}
END
cat >containerd.toml <<END
version = 2
[plugins."io.containerd.grpc.v1.cri"]
disable_cgroup = true
disable_apparmor = true
restrict_oom_score_adj = true
sandbox_image = "localhost/sandbox:1"
cni = { bin_dir = "$runtime/usr/lib/cni", conf_dir = "$PWD/cni" }
END
start containerd --config containerd.toml

export STORAGE_DRIVER=vfs
sandbox=$(buildah from scratch)
buildah copy -q "$sandbox" "$runtime/bin/busybox" /sleep
buildah config --entrypoint '["/sleep", "1d"]' "$sandbox"
buildah commit -q "$sandbox" docker-archive:sandbox.tar:localhost/sandbox:1
await ctr version
ctr -n k8s.io images import sandbox.tar

cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: { anonymous: { enabled: true }, webhook: { enabled: false } }
authorization: { mode: AlwaysAllow }
clusterDNS: [$address]
clusterDomain: cluster.local
resolvConf: ''
cgroupsPerQOS: false
enforceNodeAllocatable: []
failSwapOn: false
oomScoreAdj: 0
featureGates: { KubeletInUserNamespace: true }
evictionHard: { memory.available: 10Mi }
imageGCHighThresholdPercent: 100
END
cat >Corefile <<END
cluster.local {
  bind $address
  kubernetes {
    kubeconfig $KUBECONFIG test
  }
}
. {
  bind $address
  hosts
}
END

await kubectl get --raw /readyz
start kube-controller-manager --kubeconfig "$KUBECONFIG" --secure-port 0 --leader-elect=false
start kube-scheduler --kubeconfig "$KUBECONFIG" --secure-port 0 --leader-elect=false
start kubelet --kubeconfig "$KUBECONFIG" --config kubelet.yaml --node-ip $address
start kube-proxy --kubeconfig "$KUBECONFIG" --cluster-cidr $pods --oom-score-adj 0 --conntrack-max-per-core 0 \
  --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0
start coredns

# Empty volumes, as a provisioner formats them. None is used twice.
for number in $(seq 16); do
  install -d -m 700 "/var/lib/volumes/$number/lost+found"
  cat <<END
---
apiVersion: v1
kind: PersistentVolume
metadata: { name: volume-$number }
spec:
  capacity: { storage: 10Gi }
  accessModes: [ReadWriteOnce]
  local: { path: /var/lib/volumes/$number }
  nodeAffinity: { required: { nodeSelectorTerms: [matchExpressions: [{ key: kubernetes.io/hostname, operator: Exists }]] } }
END
done | kubectl create -f -

await kubectl wait --for condition=Ready node/node
await kubectl get serviceaccount default
echo 'the node is ready'
wait
