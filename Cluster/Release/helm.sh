# Sourced by `test` in its namespaces: the part `helm`, which runs the commands of docs/operating/containers.md.
# shellcheck shell=bash disable=SC2034,SC2154,SC2317 # `test`, cluster.sh and store.sh share variables and functions

# volumes COUNT: makes empty local volumes.
volumes() {
    local directory
    for _ in $(seq "$1"); do
        directory=$(mktemp -d "$work/volume-XXXXXX")
        chmod 755 "$directory"
        expect kubectl apply -f - <<TEXT
apiVersion: v1
kind: PersistentVolume
metadata: {name: $(basename "${directory,,}")}
spec:
  capacity: {storage: 100Gi}
  accessModes: [ReadWriteOnce]
  storageClassName: local
  local: {path: $directory}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}
TEXT
    done
}

pod_ids() { kubectl get pods -o 'jsonpath={.items[*].metadata.uid}'; }

# are_gone IDS: they are in separate lines.
are_gone() { pod_ids >"$work/pods" && ! grep -qF "$1" "$work/pods"; }

make_namespace() {
    expect kubectl create namespace kho
    expect kubectl label namespace kho pod-security.kubernetes.io/enforce=restricted
    volumes 10
}

try_helm() {
    local authority=certificates endpoints=query-0.kho,query-1.kho before site moment
    local terminal='kubectl exec -it deploy/admin -- env NO_COLOR=1 kho'
    logs() {
        kubectl get pods
        kubectl get events --field-selector type=Warning | tail
        kubectl logs --selector app=kho --all-containers --prefix --tail 5 --ignore-errors
    }
    administer() { kubectl exec -i deploy/admin -- kho "$@"; }
    PATH=$work/$tarball/bin:$PATH:$tools
    source Cluster/Release/kubernetes.sh
    source Cluster/Packages/store.sh
    mkdir "$work/office" && cd "$work/office" || exit
    tar -xf "$checkout/$release/kho-$version-chart.tgz"
    printf 'keyID=kho\nsecret=%s\n' "$secret" >store.env
    cat >values.yaml <<TEXT
image: $image
queryNodes: 2
encryption: external
store: {endpoint: "https://$store_host:8443", authority: $(jq -Rs . "$work/store/s3.crt")}
oneNodePerMachine: false
volumes: {class: local, data: 50Gi}
resources: {requests: {cpu: 10m, memory: 128Mi}}
publicURL: http://kho.example
TEXT

    say "the chart forms a cluster under the restricted pod standard"
    expect kubectl apply -f - <<<'{"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "metadata": {"name": "local"},
        "provisioner": "kubernetes.io/no-provisioner", "allowVolumeExpansion": true}'
    make_namespace
    follow 'Install the chart'
    expect kubectl exec storage-0 -c khod -- ls /etc/kho/keys
    [ "$(xargs <"$work/last")" = "backup.key ca.crt node.crt node.key" ] || failed "a node sees other keys than its own"
    expect kubectl exec storage-0 -c sender -- find /etc/kho/keys /var/lib/kho -type f
    [ ! -s "$work/last" ] || failed "the sender sees data or keys"
    site=$(kubectl get pods -l role=public -o 'jsonpath={.items[0].status.podIP}')
    until_done curl -fsS --noproxy '*' "http://$site:8080"
    fill

    say "health says serving, restorable and accountable"
    patience=400 until_done is_healthy "$terminal"

    say "an upgrade stops no node with a wrong image, or while a voter is down"
    before=$(kubectl get pods storage-{1,2} query-{0,1} -o 'jsonpath={.items[*].metadata.uid}')
    ! KHO_PATIENCE=10 kho/upgrade --values values.yaml --set image=localhost/kho:wrong >"$work/last" 2>&1 ||
        failed "the wrong image is taken"
    said 'in vain until the job'
    # The pod comes back with that image.
    expect kubectl delete pod storage-0
    # This image exists, but no machine has so much memory, so storage-0 stays down.
    sed -i "s/^image: .*/&-next/" values.yaml
    ! KHO_PATIENCE=20 kho/upgrade --values values.yaml --set resources.requests.memory=900Gi >"$work/last" 2>&1 ||
        failed "the upgrade goes on"
    said 'in vain until storage-0 is ready again'
    [ "$(kubectl get pods storage-{1,2} query-{0,1} -o 'jsonpath={.items[*].metadata.uid}')" = "$before" ] ||
        failed "a second node was stopped"

    say "a rolling upgrade and a renewal of the certificates fail no call"
    begin_load 0
    follow 'Upgrade the chart'
    ! kubectl get pods -l 'role in (storage,query)' -o 'jsonpath={..containers[*].image}' | xargs -n 1 |
        grep -v -- -next || failed "a node has the old image"
    before=$(kubectl exec query-0 -c khod -- cat /etc/kho/keys/node.crt)
    expect kho cert renew query-0 --days 30
    follow 'Renew certificates'
    end_load
    expect_no_failed_call
    expect administer cluster upgrade --yes
    [ "$(kubectl exec query-0 -c khod -- cat /etc/kho/keys/node.crt)" != "$before" ] ||
        failed "the old certificate stays"

    say "killing and deleting all pods loses no acknowledged write, and no line of the disclosure log"
    begin_load 100000
    # The test's namespace has no other process of this name.
    pkill -KILL -x khod
    before=$(pod_ids | xargs -n 1)
    # kubectl can wait for ever if a new pod takes the name at once.
    expect kubectl delete pods --all --wait=false
    until_done are_gone "$before"
    end_load
    until_done administer cluster verify --quick
    expect_all_lines
    expect_all_writes

    say "a storage node loses both of its volumes"
    volumes 2
    follow 'Replace a lost volume or machine'
    until_done administer cluster verify
    # The last lines of its disclosure log may not have reached the store.
    until_done kubectl exec storage-2 -c keeper -- test -e logs-put-back
    administer disclosure record-loss --reason 'The machine was lost' --yes </dev/null || true

    say "the claims grow, and no node stops"
    before=$(kubectl get pods -l 'role in (storage,query)' -o 'jsonpath={.items[*].metadata.uid}')
    sed -i 's/data: 50Gi/data: 100Gi/' values.yaml
    follow 'Grow the volumes' s/200Gi/100Gi/
    expect kubectl get pvc/data-storage-0 statefulset/storage -o 'jsonpath={..resources.requests.storage}'
    said '^100Gi 100Gi'
    [ "$(kubectl get pods -l 'role in (storage,query)' -o 'jsonpath={.items[*].metadata.uid}')" = "$before" ] ||
        failed "a node was stopped"

    say "a refused restoration ends helm install, and one to an earlier moment, on the same volumes, keeps a later erasure"
    make_mistake
    follow 'Restore with the chart' "/^helm install/{s/\$/ --set 'restore.options={--at,2020-01-01}' || echo status \$?/;q}"
    said 'before the beginning'
    said '^status 1'
    follow 'Restore with the chart' 's/ --set restore.enabled=true//'
    until_done owner get people mistake
    follow 'Restore with the chart' "s/enabled=true/& --set 'restore.options={--at,$moment}'/"
    expect_no_mistake

    say "after the namespace and its volumes are deleted, a restoration from the store keeps a later erasure"
    until_done erase erased
    store_logs
    before=$(cluster_id)
    expect kubectl delete namespace kho
    expect kubectl delete pv --all
    rm -rf "$work"/volume-*
    make_namespace
    follow 'Install the chart' /^helm/,\$d
    follow 'Restore with the chart' "s/enabled=true/& --set 'restore.options={--cluster-id,$before}'/"
    until_done administer disclosure verify
    expect_all_lines
    expect_all_writes
    ! grep erased "$work/last" || failed "the erased record is back"
    patience=400 until_done is_healthy "$terminal"

    say "a query node is added, and its disclosure log outlasts its removal"
    volumes 2
    sed -i 's/^queryNodes: 2/queryNodes: 3/' values.yaml
    follow 'Add a query node'
    endpoints=query-2.kho until_done owner get people p1
    store_logs
    expect administer member remove query-2 --yes
    sed -i 's/^queryNodes: 3/queryNodes: 2/' values.yaml
    follow 'Upgrade the chart'
    expect kubectl get pvc data-query-2
    follow 'Remove a query node' "\$s/\$/ || [ \$? = 2 ]/"
    said 'read +so/app +people'
    cd "$checkout" || exit
}
