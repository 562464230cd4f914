# shellcheck shell=bash
# The examples that need nodes on several machines. Each node has a loopback address with its name, and the default
# ports. The other lines make what an example expects.
examples 'cert ca'
examples 'cert node'
kho cert client --role administrator --agency operations --system admin --name admin
mkdir -p /etc/kho
address=10
for node in n1 n2 n3 n4 n5 q1; do
    address=$((address + 1))
    echo "127.0.0.$address $node" >>hosts
    [ "$node" = n1 ] || kho cert node --name $node --host $node
    role=storage client=
    [ "$node" != q1 ] || role=query client='client = "q1:7400"'
    cat >/etc/kho/$node.toml <<END
role = "$role"
name = "$node"
data = "$PWD/$node/data"
[listen]
peer = "$node:7401"
admin = "$node:7402"
$client
[tls]
certificate = "$PWD/certificates/$node.crt"
key = "$PWD/certificates/$node.key"
ca = "$PWD/certificates/ca.crt"
[storage]
segment_size = "16 MiB"
END
done
mount --bind hosts /etc/hosts

# start NODE…: returns when they listen.
start() {
    for node; do systemctl -H "$node" start khod; done
    for node; do until grep -qs ready "$node.log"; do sleep 0.1; done; done
}

mkdir n1
examples 'node new'
start n1 n2 n3 q1
examples 'context add'
examples init
start n4 n5
kho cluster verify --quick --timeout 1m
examples 'member transfer-leader'
examples 'member add'
kho cluster verify --quick --timeout 1m
examples 'member promote'
examples 'member remove'
examples 'member replace'
kho cluster verify --quick --timeout 1m
examples 'cluster restart'
examples 'cluster open'
examples 'cluster fence'
examples 'cluster unfence'
for node in n1 n2 n3 n4 n5 q1; do systemctl -H $node stop khod; done
examples 'node recover'
