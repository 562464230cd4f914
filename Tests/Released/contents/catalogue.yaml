# Every kind of object, class, kind of dataset, kind of value, form of condition, state and term.
kind: agency
code: so-tai-chinh
name: Sở Tài chính
---
{kind: agency, code: so-y-te, name: Sở Y tế}
---
{kind: agency, code: xa-viet-yen, name: UBND xã Việt Yên}
---
{kind: agency, code: trung-tam-du-lieu, name: Trung tâm dữ liệu tỉnh}
---
# The owner of the datasets.
{kind: principal, agency: so-tai-chinh, code: cong-bo, name: Hệ thống công bố}
---
kind: principal
agency: xa-viet-yen
code: mot-cua
name: Một cửa điện tử
attributes: {xa: "00101", tien_to: Hộ}
---
{kind: principal, agency: xa-viet-yen, code: bao-cao}
---
{kind: principal, agency: so-y-te, code: tra-cuu}
---
{kind: principal, agency: so-y-te, code: da-nghi, active: false}
---
{kind: principal, agency: trung-tam-du-lieu, code: lgsp, role: gateway}
---
{kind: principal, agency: trung-tam-du-lieu, code: quan-tri, role: administrator}
---
kind: codeList
code: xa
name: Danh mục xã
owner: so-tai-chinh
class: open
key: ma_xa
fields:
  - {name: ten, title: Tên xã, kind: string, required: true, sensitivity: public}
  - {name: dan_so, kind: int64, sensitivity: internal}
---
kind: masterData
code: dan-cu
owner: so-tai-chinh
class: sharedByDefault
keySensitivity: public
fields:
  - {name: ho_ten, title: Họ và tên, kind: string, required: true, sensitivity: public}
  - {name: nam_sinh, kind: int64, sensitivity: internal}
  - {name: dia_chi, kind: string, sensitivity: personal}
  - {name: suc_khoe, kind: string, sensitivity: sensitive}
---
# A value of every kind.
kind: dataset
code: gia-tri
name: Giá trị đủ mọi kiểu
owner: so-tai-chinh
class: sharedOnRequest
key: ma
fields:
  - {name: ten, title: Tên, kind: string, required: true, sensitivity: public, maxBytes: 20000}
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
  - {name: ghi_chu_cu, kind: string, sensitivity: internal}
  - {name: bo, kind: string, sensitivity: personal}
---
kind: dataset
code: tai-lieu
name: Tài liệu lớn
owner: so-tai-chinh
class: sharedOnRequest
key: so
fields:
  - {name: noi_dung, kind: string, sensitivity: internal, maxBytes: 1048000}
---
# Written to while the nodes are killed.
kind: dataset
code: dang-ghi
owner: so-tai-chinh
class: sharedOnRequest
key: so
fields:
  - {name: noi_dung, kind: string, sensitivity: internal}
---
# Each agreement shows one field under one form of condition.
{kind: agreement, code: ten, dataset: gia-tri, consumer: xa-viet-yen/mot-cua, actions: [get, scan, count, watch, export],
 fields: [ten], purpose: Giải quyết thủ tục hành chính, from: 2020-01-01, until: 2999-12-31}
---
{kind: agreement, code: bang, dataset: gia-tri, consumer: xa-viet-yen/mot-cua, actions: [get, scan, count],
 fields: [co], where: "co = TRUE", purpose: bằng}
---
{kind: agreement, code: va, dataset: gia-tri, consumer: xa-viet-yen/mot-cua, actions: [get, scan, count],
 fields: [so], where: "so > -5 AND so <= 100", purpose: và}
---
{kind: agreement, code: hoac, dataset: gia-tri, consumer: xa-viet-yen/mot-cua, actions: [get, scan, count],
 fields: [thuc], where: "thuc >= 0.5 OR thuc < -1", purpose: hoặc}
---
{kind: agreement, code: khac, dataset: gia-tri, consumer: xa-viet-yen/mot-cua, actions: [get, scan, count],
 fields: [tien], where: "tien <> 10.50", purpose: khác}
---
{kind: agreement, code: khong, dataset: gia-tri, consumer: xa-viet-yen/mot-cua, actions: [get, scan, count],
 fields: [ty_le], where: "NOT (ty_le = 0.5 OR ty_le IS NULL)", purpose: không}
---
{kind: agreement, code: trong, dataset: gia-tri, consumer: xa-viet-yen/mot-cua, actions: [get, scan, count],
 fields: [ngay], where: "ngay IN ('2024-02-29', '0001-01-01')", purpose: trong danh sách}
---
{kind: agreement, code: co-gia-tri, dataset: gia-tri, consumer: xa-viet-yen/mot-cua, actions: [get, scan, count],
 fields: [luc], where: "luc IS NOT NULL AND luc < '2999-01-01T00:00:00Z'", purpose: có giá trị}
---
{kind: agreement, code: byte, dataset: gia-tri, consumer: xa-viet-yen/mot-cua, actions: [get, scan, count],
 fields: [khoa], where: "khoa != '00ff'", purpose: byte}
---
{kind: agreement, code: bat-dau, dataset: gia-tri, consumer: xa-viet-yen/mot-cua, actions: [get, scan, count],
 fields: [nhan], where: "ten LIKE 'Hộ%'", purpose: bắt đầu}
---
{kind: agreement, code: thuoc-tinh, dataset: gia-tri, consumer: xa-viet-yen/mot-cua, actions: [get, scan, count],
 fields: [xa], where: "xa = $principal.xa", purpose: thuộc tính}
---
{kind: agreement, code: tat-ca, dataset: gia-tri, consumer: xa-viet-yen/mot-cua, actions: [get, scan, count],
 fields: [ghi_chu_cu], purpose: mọi dạng,
 where: "ten STARTS WITH $principal.tien_to AND (xa NOT IN ('00102', $principal.khong_co) OR ghi_chu_cu <> 'nhà ''A''')"}
---
# Its condition's field is deleted later.
{kind: agreement, code: truong-da-bo, dataset: gia-tri, consumer: so-y-te/tra-cuu, actions: [get, scan, count],
 fields: [ten, bo], where: "bo = 'x' OR so = 7", purpose: trường sẽ bị bỏ}
---
{kind: agreement, code: co-quan, dataset: dan-cu, consumerAgency: xa-viet-yen, actions: [get, scan, count],
 fields: [dia_chi], purpose: cả cơ quan}
---
{kind: agreement, code: ghi, dataset: dan-cu, consumer: so-y-te/tra-cuu, actions: [get, scan, write],
 fields: "*", purpose: cập nhật sức khỏe}
---
{kind: agreement, code: de-xuat, dataset: tai-lieu, consumer: so-y-te/tra-cuu, actions: [get], fields: "*",
 purpose: đề xuất, state: proposed}
---
{kind: agreement, code: duyet-sau, dataset: tai-lieu, consumer: xa-viet-yen/mot-cua, actions: [count], fields: "*",
 purpose: duyệt sau, state: proposed}
---
{kind: agreement, code: tam-dung, dataset: tai-lieu, consumer: so-y-te/tra-cuu, actions: [get], fields: "*",
 purpose: tạm dừng}
---
{kind: agreement, code: thu-hoi, dataset: tai-lieu, consumer: so-y-te/tra-cuu, actions: [get], fields: "*",
 purpose: thu hồi}
---
{kind: agreement, code: ket-thuc, dataset: tai-lieu, consumer: so-y-te/tra-cuu, actions: [get], fields: "*",
 purpose: kết thúc, state: ended}
---
{kind: agreement, code: het-han, dataset: tai-lieu, consumer: so-y-te/tra-cuu, actions: [get], fields: "*",
 purpose: hết hạn, until: "2001-02-03T04:05:06Z"}
---
{kind: agreement, code: chua-den, dataset: tai-lieu, consumer: so-y-te/tra-cuu, actions: [get], fields: "*",
 purpose: chưa đến, from: "2999-01-01T00:00:00Z"}
