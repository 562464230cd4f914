# The agencies and datasets on which the pages for stewards are tested.
- {kind: agency, code: owner, name: Sở Tài chính}
- {kind: agency, code: tax, name: Thuế tỉnh}
- {kind: agency, code: health, name: Sở Y tế}
- {kind: principal, agency: owner, code: system, name: Đăng ký kinh doanh}
- {kind: principal, agency: tax, code: system, name: Quản lý thuế, attributes: {commune: tan-yen}}
- kind: codeList
  code: xa
  name: Danh mục xã, phường
  owner: owner
  class: open
  fields:
    - {name: name, title: Tên, kind: string, sensitivity: public}
- kind: data
  code: ho
  name: Hộ kinh doanh
  owner: owner
  class: sharedOnRequest
  listed: true
  key: cccd
  keyTitle: Số CCCD
  keySensitivity: sensitive
  about:
    description: Các hộ kinh doanh đã đăng ký trong tỉnh.
    descriptionEnglish: The business households that are registered in the province.
    frequency: daily
    contact: du-lieu@example.vn
  fields:
    - {name: name, title: Họ tên, kind: string, sensitivity: personal}
    - {name: commune, title: Xã, kind: string, codeList: xa, sensitivity: public}
    - {name: since, title: Ngày đăng ký, kind: date, sensitivity: internal}
    - {name: capital, title: Vốn, kind: int64, sensitivity: sensitive}
- kind: data
  code: kin
  name: Hồ sơ thanh tra
  owner: owner
  class: sharedOnRequest
  fields:
    - {name: finding, title: Kết luận, kind: string, sensitivity: internal}
