# shellcheck shell=bash
# The examples that run on a repository of `kho start`. The other lines make what an example expects.
examples kho
examples get
examples put
examples update
examples scan
examples count
examples match 0 0 2
examples import
examples export
examples watch
examples 'dataset infer'
examples 'dataset check' 0 2
examples 'index list'
examples 'index explain'
examples 'index duplicates'
examples 'access explain'
examples 'disclosure search'
examples 'disclosure report'
examples 'disclosure marks'
examples 'report catalogue'
examples 'report due'
examples 'report sharing'
examples 'report readers'
examples 'report quality'
examples 'dataset openapi'
examples 'dataset review'
examples 'dataset confirm'
examples 'dataset pause'
examples 'dataset show'
examples 'dataset apply'

examples 'catalogue export'
examples diff 2 0
examples apply
examples 'agency show'
examples 'agency apply'
examples 'principal show'
examples 'principal apply'
examples 'principal delete'
examples 'agency delete'
examples 'group list'
examples 'group show'
examples 'group admit'
examples 'group delete'
examples 'principal deactivate'
examples 'principal activate'
examples 'rules apply'
examples 'rules show'
examples 'rules delete'

examples 'token make'
cat >issuer.yaml <<END
kind: issuer
code: lgsp
issuer: lgsp.example.vn
gateways: [my-agency/bus]
principal: other-agency/reader
require: {aud: kho}
keys:
  - until: $(date -d '+1 year' +%F)
    pem: |
$(openssl pkey -in sign.key -pubout | sed 's/^/      /')
END
kho apply --yes -f - <<END
- {kind: principal, agency: my-agency, code: bus, role: gateway}
- {kind: principal, agency: other-agency, code: reader, steward: true}
- {kind: dataset, code: shops, listed: true, about: {description: Hộ kinh doanh}}
- {kind: dataset, code: residents, owner: my-agency, class: sharedOnRequest, person: key, keySensitivity: personal,
   fields: [{name: name, kind: string, sensitivity: personal}]}
- {kind: agreement, code: tt-2026-015, dataset: shops, consumer: other-agency/reader, actions: [get], fields: "*",
   purpose: Audit, state: proposed}
- {kind: agreement, code: tt-2026-016, dataset: shops, consumer: other-agency/reader, actions: [scan], fields: "*",
   purpose: Audit, state: proposed}
END
examples 'issuer apply'
examples 'issuer show'
examples 'token check'
examples 'issuer deactivate'
examples 'issuer activate'
examples 'issuer delete'

examples person 2
examples 'catalogue find'
examples 'agreement propose'
examples 'agreement refuse'
examples 'agreement withdraw'
examples 'agreement show'
examples 'agreement apply'
examples 'agreement pause'
examples 'agreement suspend'
kho agreement approve shops-for-reader
examples 'agreement approve'
for code in tt-2026-017 tt-2026-018; do
    echo "- {kind: agreement, code: $code, dataset: shops, consumer: other-agency/reader, actions: [get]," \
        'fields: [name], purpose: p, until: 2098-12-31}'
done | kho apply -f -
examples 'agreement extend'
examples 'agreement revoke'
examples 'agreement delete'

examples 'config check'
examples 'config show'
examples 'node status'
examples 'node backup-key'
examples 'node backup'
examples 'node verify'
examples 'node extract'
examples 'archive list'
examples 'archive writes'
examples 'archive verify'
examples 'archive logs'
examples 'archive policy'
examples 'archive lifecycle'
examples delete
examples 'dataset undo'
examples 'dataset outcome' 2
examples 'dataset delete'
examples 'disclosure record-loss'
examples audit
examples requests
examples 'cluster configure'
examples 'node rewrite'
examples 'node drain' 2
examples 'node resume'
examples 'node rebuild'
examples 'cert client'
examples 'cert renew'
examples 'cert revoke'
examples 'context use'
examples 'context remove'

kho stop
examples start
examples stop
rm -r kho-data/n1/data
examples 'node restore'
