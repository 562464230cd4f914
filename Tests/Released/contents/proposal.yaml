kind: agreement
dataset: giay-phep
consumer: xa-viet-yen/bao-cao
actions: [get, scan]
fields: [so, chu, ngay]
purpose: báo cáo
reference: 128/CV
