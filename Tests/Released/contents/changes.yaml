# A field is renamed, one is deleted, one may be longer, and one is new.
kind: dataset
code: gia-tri
name: Giá trị đủ mọi kiểu
owner: so-tai-chinh
class: sharedOnRequest
key: ma
removed: [bo]
fields:
  - {name: ten, title: Tên, kind: string, required: true, sensitivity: public, maxBytes: 30000}
  - {name: co, kind: bool, sensitivity: internal}
  - {name: so, kind: int64, sensitivity: internal}
  - {name: thuc, kind: double, sensitivity: internal}
  - {name: tien, kind: decimal, scale: 2, sensitivity: sensitive}
  - {name: ty_le, kind: decimal, scale: 18, sensitivity: internal}
  - {name: ngay, kind: date, sensitivity: internal}
  - {name: luc, kind: timestamp, sensitivity: internal}
  - {name: khoa, kind: bytes, sensitivity: internal}
  - {name: nhan, kind: list, sensitivity: internal}
  - {name: xa, kind: string, sensitivity: public, codeList: xa}
  - {name: ghi_chu, title: Ghi chú, renamedFrom: ghi_chu_cu, kind: string, sensitivity: internal}
  - {name: moi, kind: int64, sensitivity: internal}
---
{kind: principal, agency: xa-viet-yen, code: bao-cao, name: Báo cáo, attributes: {xa: "00102"}}
