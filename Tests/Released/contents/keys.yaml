# Keys that are more sensitive than their datasets state, as they could be up to level 7. The first class shows them.
- {kind: dataset, code: tro-giup, owner: so-tai-chinh, class: sharedByDefault, keyFrom: [dinh_danh, nam],
   person: dinh_danh,
   fields: [{name: dinh_danh, kind: string, sensitivity: personal}, {name: nam, kind: int64, sensitivity: public},
            {name: muc, kind: int64, sensitivity: public}]}
- {kind: dataset, code: benh-an, owner: so-tai-chinh, class: sharedOnRequest, keyFrom: [so_benh_an],
   keySensitivity: personal,
   fields: [{name: so_benh_an, kind: string, sensitivity: sensitive}, {name: khoa, kind: string, sensitivity: internal}]}
