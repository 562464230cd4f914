# What needs level 7: groups, attributes that are lists, and the action `add`. `fill` gives each member another state.
- {kind: agency, code: xa-gop, name: UBND xã sáp nhập}
- {kind: principal, agency: xa-gop, code: mot-cua, attributes: {xa: ["00102", "00103"], khong_co: []}}
- {kind: agency, code: xa-tam-dung}
- {kind: principal, agency: xa-tam-dung, code: mot-cua, attributes: {xa: "00101"}}
- {kind: agency, code: xa-thu-hoi}
- {kind: principal, agency: xa-thu-hoi, code: mot-cua, attributes: {xa: "00101"}}
- {kind: agency, code: xa-co-thu}
- {kind: principal, agency: xa-co-thu, code: mot-cua, attributes: {xa: "00103"}}
- {kind: agency, code: xa-dang-cho}
- {kind: agency, code: xa-da-roi}
- {kind: group, code: cac-xa, name: 'Các xã, phường',
   members: [xa-viet-yen/mot-cua, xa-gop, xa-tam-dung, xa-thu-hoi, xa-da-roi]}
- kind: dataset
  code: co-so
  owner: so-tai-chinh
  class: sharedOnRequest
  key: ma
  keySensitivity: internal
  fields:
    - {name: ten, kind: string, sensitivity: public}
    - {name: xa, kind: string, sensitivity: public, codeList: xa}
    - {name: chu, kind: string, sensitivity: personal}
    - {name: ghi_chu, kind: string, sensitivity: internal}
- {kind: agreement, code: cua-xa, dataset: co-so, consumerGroup: cac-xa, actions: [get, scan, count, write, add],
   fields: [ten, xa, chu], where: "xa = $principal.xa", recordsADay: 1000, purpose: cơ sở của xã, reference: 20/CV}
