# shellcheck shell=bash
# Ends the renewal in docs/clients/gateways.md: the bus signs with the new key, and the old one is removed.
mv owner.jwt old.jwt &&
    kho token make --signing-key bus-2.key --issuer wso2.org/products/am --expires 1h \
        --claim http://wso2.org/claims/apicontext=/kho/v1 --claim http://wso2.org/claims/keytype=PRODUCTION \
        --claim http://wso2.org/claims/applicationUUId=3f0c2c52-9a4e-4d0b-8f6e-0d5a3c1b7e21 >owner.jwt &&
    kho issuer list &&
    kho token check old.jwt --issuer lgsp &&
    kho token check owner.jwt --issuer lgsp &&
    sed -i '/until: 2030-12-31/,/END CERTIFICATE/d' bus.yaml &&
    kho apply -f bus.yaml
