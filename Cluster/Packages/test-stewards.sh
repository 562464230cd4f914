# Part of `test`, which sources this: the pages for stewards beside kho-http. The test signs the ID token itself.
# shellcheck shell=bash disable=SC2154 # `test` sets $base, $kho, $machines and $scratch

say "kho-stewards shows a steward's datasets, and nothing without a token"
openssl genpkey -quiet -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out sso.key
expect "$kho" apply -f - <<END
- {kind: principal, agency: so-tai-chinh, code: dau-moi-http, role: gateway}
- {kind: principal, agency: so-tai-chinh, code: dau-moi-1, steward: true, identities: {sso: steward}}
- kind: issuer
  code: sso
  issuer: sso
  gateways: [so-tai-chinh/dau-moi-http]
  require: {aud: kho-dau-moi}
  consumer: sub
  endUser: name
  keys:
    - until: 2099-12-31
      pem: |
$(openssl pkey -in sso.key -pubout | sed 's/^/        /')
END
gateway kho-stewards dau-moi-http
expect on q1 systemctl enable --now kho-stewards
token=$("$kho" token make --signing-key sso.key --issuer sso --aud kho-dau-moi --subject steward \
    --claim name=An --expires 1h)
page=(curl --silent --noproxy '*' --header 'Host: dau-moi.example.vn' http://127.0.0.1:8090/datasets)
until_done "${page[@]}" --fail-with-body --header "Authorization: Bearer $token"
grep -q 'Hộ kinh doanh' "$scratch/last" || failed "the page lacks the steward's dataset"
[ "$("${page[@]}" --output "$scratch/last" --write-out '%{http_code}')" = 401 ] || failed "the page needs no token"
expect on q1 systemctl reload kho-stewards
expect "${page[@]}" --fail-with-body --header "Authorization: Bearer $token"
expect on q1 systemctl stop kho-stewards
[ "$(on q1 systemctl show --property Result --value kho-stewards)" = success ] || failed "kho-stewards did not stop cleanly"
