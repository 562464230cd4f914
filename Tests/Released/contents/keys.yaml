# Keys that are as sensitive as the fields that they are made of.
- {kind: dataset, code: tro-giup, owner: so-tai-chinh, class: sharedOnRequest, keyFrom: [dinh_danh, nam],
   keySensitivity: personal, person: dinh_danh,
   fields: [{name: dinh_danh, kind: string, sensitivity: personal}, {name: nam, kind: int64, sensitivity: public},
            {name: muc, kind: int64, sensitivity: public}]}
- {kind: dataset, code: benh-an, owner: so-tai-chinh, class: sharedOnRequest, keyFrom: [so_benh_an],
   keySensitivity: sensitive,
   fields: [{name: so_benh_an, kind: string, sensitivity: sensitive}, {name: khoa, kind: string, sensitivity: internal}]}
