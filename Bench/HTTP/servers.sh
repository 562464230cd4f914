# Starts everything that `compare` measures in a folder of its own, which is removed at the end.
# shellcheck shell=bash
: "${here:?}" "${records:?}" "${only:?}"
scratch=$(mktemp -d /tmp/kho-http-compare.XXXXXX)
chmod 711 "$scratch"
ulimit -n 4096
source "$here/../../Tests/Support/cluster.sh"
trap tear_down EXIT

say() { printf '== %s\n' "$*" >&2; }

say "programs"
as_postgres=() as_root=(sudo)
if [ "$(id -u)" -eq 0 ]; then as_postgres=(setpriv --reuid=postgres --regid=postgres --clear-groups) as_root=(); fi
packages=(
    libjetty9-java libhikaricp-java libpostgresql-jdbc-java libslf4j-java openjdk-17-jdk-headless postgresql-15
    nginx-light wrk curl jq)
if ! dpkg -s "${packages[@]}" >/dev/null 2>&1; then
    "${as_root[@]}" apt-get update -q >&2
    # RUNLEVEL: the servers are started here, not by the system.
    "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive RUNLEVEL=1 \
        apt-get install -q -y --no-install-recommends "${packages[@]}" >&2
fi
if [ -z "$programs" ]; then
    cd "$here/../.." || exit
    Cluster/install-packages >&2
    Cluster/build >&2
    programs=$PWD/.build-release/release
fi
export PATH="$programs:$PATH"
cd "$scratch" || exit

say "$records records, and 64 systems with a token each"
awk -v "count=$records" -f "$here/records.awk" >records.csv
openssl genpkey -quiet -algorithm RSA -pkeyopt rsa_keygen_bits:2048 -out bus.key
openssl pkey -in bus.key -pubout -out bus.pub
token() { kho token make --signing-key bus.key --issuer lgsp --aud kho --subject "$1" --expires 24h; }
for n in {1..64}; do token "s$n"; done >tokens
echo "X-JWT-Assertion: $(head -n 1 tokens)" >first.header
echo "X-JWT-Assertion: $(token all)" >all.header

say "PostgreSQL and the peer"
install -d -m 700 ${as_postgres:+-o postgres} database
postgres=/usr/lib/postgresql/15/bin
"${as_postgres[@]}" $postgres/initdb -D "$scratch/database" -A trust -U postgres --no-locale -E UTF8 --no-sync >/dev/null
serve postgres "${as_postgres[@]}" $postgres/postgres -D "$scratch/database" -p 7590 -k '' \
    -c listen_addresses=127.0.0.1 -c shared_buffers=3GB -c max_wal_size=2GB -c checkpoint_timeout=1h
psql=(psql -qX -h 127.0.0.1 -p 7590 -U postgres -v ON_ERROR_STOP=1)
until_done "${psql[@]}" -c 'SELECT'
"${psql[@]}" -f "$here/schema.sql" -c '\copy business FROM records.csv CSV HEADER' -c 'VACUUM ANALYZE'
printf -v jars '/usr/share/java/%s.jar:' jetty9-{server,servlet,http,io,util,util-ajax,security} servlet-api HikariCP \
    postgresql slf4j-{api,nop}
javac -encoding UTF-8 -cp "$jars" -d classes "$here"/peer/*.java
serve peer java -Xmx256m -XX:+UseParallelGC -cp "$jars:classes" Peer \
    7591 jdbc:postgresql://127.0.0.1:7590/postgres bus.pub

say "Kho and kho-http"
prepare bench 7500 n1 n2 n3 q1
party http gateway province http
party all consumer province all
form n1 n2 n3 q1
{
    cat "$here/catalogue.yaml"
    sed 's/^/      /' bus.pub
    for n in {1..64}; do
        printf -- '---\n{kind: principal, agency: districts, code: s%d, ' "$n"
        printf 'attributes: {district: "%02d"}, identities: {lgsp: s%d}}\n' "$n" "$n"
    done
    for n in {1..40}; do
        printf -- '---\n{kind: data, code: open-%d, name: Dữ liệu mở %d, owner: province, class: open, ' "$n" "$n"
        printf 'fields: [{name: name, kind: string, sensitivity: public}]}\n'
    done
} >catalogue.yaml
must kho apply -f catalogue.yaml
kho import business --file records.csv --context all >&2

# gateway NAME PORT [TOML]
gateway() {
    configure_http "$1" "$2" "http://127.0.0.1:$2" http '[log]' 'requests = false' "${3:-}"
    serve "$1" kho-http --config "$1.toml"
}
gateway kho 7592 $'[tokens]\nheader = "X-JWT-Assertion"'
[ -z "${before:-}" ] || PATH="$before:$PATH" gateway before 7597 $'[tokens]\nheader = "X-JWT-Assertion"'
for side in 7591 7592 ${before:+7597}; do
    until_done curl -sSf -H @first.header "http://127.0.0.1:$side/v1/datasets/business/records/1000000000"
done
[[ $only == *page* ]] || return 0

say "open data, and nginx with its first page"
gateway open 7594
mkdir site
until_done curl -sSf -o site/index.html http://127.0.0.1:7594/
cat >nginx.conf <<END
daemon off; pid nginx.pid; worker_processes auto;
events {}
http {
    access_log off; sendfile on; tcp_nopush on; types { text/html html; }
    client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
    server { listen 127.0.0.1:7596; root $scratch/site; }
}
END
serve nginx nginx -p "$scratch" -e stderr -c "$scratch/nginx.conf"
until_done curl -sSf http://127.0.0.1:7596/
