# A part of `test`: the bus, the public and the stewards each get their own kho-http.
# shellcheck shell=bash disable=SC2034,SC2154 # `test` and steps.sh set and read the variables

deploy_two
power_on q2
# The machines share a network, so each gets a localhost of its own.
for name in q1 q2; do sed -i "/localhost/d; \$a ${address[$name]} localhost" "$machines/$name/etc/hosts"; done
pages=https://127.0.0.1 provider=http://127.0.0.1:9400
sed -i -E "/^http.q1/c query.q2 = \"${address[q2]}\"\\
public.q1 = \"https://data.example.vn\"\\
public.q2 = \"https://data.example.vn\"\\
bus.q1 = \"https://kho.example.vn\"\\
stewards.q2 = \"$pages\"
    /^\[public_settings/a listen = {address = \"localhost:8070\", monitor = \"localhost:8071\"}
    s/^# (issuer|client|keys_until)/\1/; s|https://sso.example.vn|$provider|; s/2030-/2099-/" cluster.toml
leaves_alone 78 "client-secret" kho deploy --yes

say "one run replaces the instance for all by one for each"
"$shared/python/bin/oidc-provider-mock" --port=9400 --user-claims='{"sub": "an", "name": "An"}' >/dev/null 2>&1 &
until_done curl --silent --fail $provider/jwks
mkdir secrets/sign-on
"$shared/python/bin/python" -c 'import json, sys; from joserfc.jwk import RSAKey
print(RSAKey.import_key(json.load(sys.stdin)["keys"][0]).as_pem().decode())' <"$scratch/last" \
    >secrets/sign-on/provider.crt
echo "$secret" >secrets/sign-on/client-secret
expect openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=127.0.0.1 -keyout secrets/sign-on/site.key \
    -out secrets/sign-on/site.crt
shown kho deploy --yes
is_deployed
! on q1 systemctl is-active kho-http >"$scratch/last" || failed "the old instance runs"
for name in q1 q2; do expect curl --silent --fail "http://${address[$name]}:8070/v1/datasets"; done
expect kho principal list
for name in bus public stewards; do said kho-$name; done
expect on q1 runuser -u kho-public -- test ! -r /etc/kho/kho-bus.key
! on q2 runuser -u kho-public -- grep -rlsF "$secret" /etc | grep . >"$scratch/last" || failed "a secret is readable"
mapfile -t targets < <(grep /kho- prometheus/kho.yml | cut -d '"' -f 2)
expect test ${#targets[@]} = 4
for target in "${targets[@]}"; do
    expect curl --silent --fail "http://$target/metrics"
    said kho_http_certificate_end
    expect curl --silent --fail "http://$target/readyz"
done

say "a steward signs in"
expect kho apply -f - <<<'{kind: principal, agency: so-tai-chinh, code: dau-moi, steward: true, identities: {sso: an}}'
browse=(curl -sS --fail-with-body --location --cacert secrets/sign-on/site.crt --header 'Accept: text/html'
    --cookie "$scratch/cookies" --cookie-jar "$scratch/cookies")
expect "${browse[@]}" --data sub=an "$("${browse[@]}" -o /dev/null -w '%{url_effective}' $pages/datasets)"
said 'Hộ kinh doanh'

say "a certificate is renewed, and a new key of the provider is shown and registered"
expect kho cert client --dir secrets --role gateway --agency operations --system kho-stewards --name short --days 20
for kind in key crt; do cat secrets/short.$kind >"$machines/q2/etc/kho/kho-stewards.$kind"; done
cat secrets/sign-on/site.crt >>secrets/sign-on/provider.crt
ends_with 2 kho deploy --yes
expect sh -c "$(grep -m1 -o 'printf %s .*' "$scratch/last")"
said updated
is_renewed q2 kho-stewards

say "an issuer that was deactivated stays so"
expect kho issuer deactivate sso
leaves_alone 0 "nothing to do" kho deploy

say "an instance that fails stops the run, and the next one goes on serving"
sed -i 's/localhost:8070/localhost:7403/' cluster.toml
for _ in first again; do
    ends_with 1 kho deploy --yes
    said "cannot listen"
    expect curl --silent --fail "http://${address[q2]}:8070/v1/datasets"
done

say "the mistake is corrected, and the pages are removed"
sed -i 's/localhost:7403/localhost:8070/; /^stewards/d' cluster.toml
shown kho deploy --yes
expect on q2 test ! -L /etc/apache2/sites-enabled/kho-stewards.conf
is_deployed
