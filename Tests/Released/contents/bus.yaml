# Issuers in every form, identities, open data, and rights that need level 1. `fill` puts a key in place of each @FILE@.
{kind: principal, agency: trung-tam-du-lieu, code: http-lgsp, role: gateway}
---
{kind: principal, agency: trung-tam-du-lieu, code: http-public, role: gateway}
---
{kind: principal, agency: so-tai-chinh, code: cong-bo, identities: {lgsp: 3f0c2c52-9a4e, da-dong: cong-bo}}
---
{kind: principal, agency: xa-viet-yen, code: mot-cua, identities: {lgsp: 77f3a1de-0b0c}}
---
{kind: principal, agency: so-y-te, code: da-nghi, identities: {lgsp: da-nghi}}
---
# Its first certificate is revoked.
{kind: principal, agency: so-y-te, code: luu-dong}
---
kind: issuer
code: lgsp
issuer: wso2.org/products/am
gateways: [trung-tam-du-lieu/lgsp, trung-tam-du-lieu/http-lgsp]
consumer: http://wso2.org/claims/applicationUUId
require: {http://wso2.org/claims/apicontext: /kho/v1}
endUser: enduser
purpose: purpose
case: case
keys:
  - {until: 2999-12-31, pem: "@keys/bus.crt@"}
  - {until: 2020-12-31, pem: "@keys/expired.pub@"}
---
kind: issuer
code: y-te
issuer: y-te
gateways: [trung-tam-du-lieu/http-lgsp]
principal: so-y-te/tra-cuu
require: {aud: kho-tinh}
maxLifetime: 34560000
keys: [{algorithm: ES256, until: 2999-12-31, pem: "@keys/system.pub@"}]
---
# Deactivated later.
kind: issuer
code: da-dong
issuer: da-dong
gateways: [trung-tam-du-lieu/http-lgsp]
consumer: sub
require: {aud: kho-tinh}
keys: [{until: 2999-12-31, pem: "@keys/system.pub@"}]
---
kind: dataset
code: cho
name: Chợ và siêu thị
owner: so-tai-chinh
class: open
keySensitivity: public
key: ma
about:
  nameEnglish: Markets
  description: Chợ của tỉnh, <mọi> "hạng".
  descriptionEnglish: The province's markets.
  keywords: [chợ, thương mại]
  frequency: irregular
  licence: https://creativecommons.org/licenses/by/4.0/
  contact: du-lieu@example.vn
fields:
  - {name: ten, title: Tên chợ, kind: string, required: true, sensitivity: public}
  - {name: xa, title: Xã, kind: string, sensitivity: public, codeList: xa}
  - {name: ngay, title: Ngày mở, kind: date, sensitivity: public}
  - {name: phi, title: Phí, kind: decimal, scale: 3, sensitivity: public}
  - {name: quan_ly, kind: string, sensitivity: personal}
---
# Gets the writes over HTTP. It has the fields of cho, so that it takes its files.
kind: dataset
code: ho-so
owner: so-tai-chinh
class: sharedOnRequest
key: ma
keySensitivity: personal
fields:
  - {name: ten, title: Tên chợ, kind: string, required: true, sensitivity: public}
  - {name: xa, title: Xã, kind: string, sensitivity: public, codeList: xa}
  - {name: ngay, title: Ngày mở, kind: date, sensitivity: public}
  - {name: phi, title: Phí, kind: decimal, scale: 3, sensitivity: public}
  - {name: quan_ly, kind: string, sensitivity: personal}
---
{kind: agreement, code: ghi-cua-xa, dataset: ho-so, consumer: xa-viet-yen/mot-cua, actions: [get, scan, write],
 fields: "*", where: "xa = $principal.xa", purpose: ghi hồ sơ của xã}
---
# Deleted later.
{kind: agency, code: da-xoa}
---
{kind: dataset, code: da-xoa, owner: da-xoa, class: open, fields: [{name: ten, kind: string, sensitivity: public}]}
