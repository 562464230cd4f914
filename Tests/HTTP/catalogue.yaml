# A dataset with every kind of value, an open one, a system that writes and one that reads. The issuer's key follows.
kind: agency
code: province
name: Province
---
kind: agency
code: district
name: District
---
kind: principal
agency: province
code: http
role: gateway
---
kind: principal
agency: province
code: writer
identities: {bus: writer}
---
kind: principal
agency: district
code: reader
identities: {bus: reader}
---
kind: dataset
code: open
name: Open data
owner: province
class: open
keySensitivity: public
changes: true
fields:
  - {name: text, kind: string, sensitivity: public}
  - {name: truth, kind: bool, sensitivity: public}
  - {name: money, kind: decimal, scale: 2, sensitivity: public}
  - {name: secret, kind: string, sensitivity: sensitive}
about: {licence: "https://creativecommons.org/licenses/by/4.0/", contact: data@example.vn, frequency: daily}
---
kind: dataset
code: all
name: Every kind of value
owner: province
class: sharedOnRequest
changes: true
fields:
  - {name: text, title: Text, kind: string, required: true, sensitivity: public, maxBytes: 100}
  - {name: truth, kind: bool, sensitivity: public}
  - {name: whole, kind: int64, sensitivity: public}
  - {name: real, kind: double, sensitivity: public}
  - {name: money, kind: decimal, scale: 2, sensitivity: public}
  - {name: day, kind: date, sensitivity: public}
  - {name: moment, kind: timestamp, sensitivity: public}
  - {name: raw, kind: bytes, sensitivity: public}
  - {name: words, kind: list, sensitivity: public}
  - {name: secret, kind: string, sensitivity: sensitive}
---
kind: agreement
code: reader-all
dataset: all
consumer: district/reader
actions: [get, scan, count, watch]
fields: [text, truth, money, words]
purpose: Trial
---
kind: agreement
code: reader-secret
dataset: all
consumer: district/reader
actions: [get, scan, count, watch]
fields: [secret]
where: truth = TRUE
purpose: Trial
---
kind: issuer
code: bus
issuer: bus
gateways: [province/http]
consumer: sub
require: {aud: kho}
keys:
  - until: 2099-12-31
    pem: |
