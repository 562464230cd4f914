kind: data                  # data, codeList or masterData
code: ho-kinh-doanh
name: Hộ kinh doanh
owner: so-tai-chinh         # the owner's principals read and write all fields
class: sharedOnRequest      # open, sharedByDefault or sharedOnRequest: what others see without an agreement
key: tax_code               # the name of the record's key
# keySensitivity: personal  # public if it is left out. Who sees a record sees its key
fields:
  - {name: name, title: Tên hộ kinh doanh, kind: string, required: true, sensitivity: public}
  - {name: commune, title: Xã, kind: string, required: true, sensitivity: public}
  - {name: licence_date, title: Ngày cấp, kind: date, sensitivity: internal}
  - {name: owner, title: Chủ hộ, kind: string, sensitivity: personal}
  - {name: capital, title: Vốn, kind: int64, sensitivity: sensitive}
