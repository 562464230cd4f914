# A consumer sees the fields of all agreements whose row condition (where) the record meets.
kind: agreement
code: tt-2026-014
dataset: ho-kinh-doanh
consumer: xa-viet-yen/mot-cua
actions: [get, scan, count]
fields: [name, commune, licence_date]
purpose: Giải quyết thủ tục hành chính
until: 2099-12-31
state: approved
---
kind: agreement
code: tt-2026-015
dataset: ho-kinh-doanh
consumer: xa-viet-yen/mot-cua
actions: [get, scan, count]
fields: [owner]
where: commune = $principal.commune
purpose: Thủ tục của xã mình
until: 2099-12-31
state: proposed
