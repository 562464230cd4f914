# Log indexes differ between runs. Like a reader, this puts the real ones in place of those that the pages show.
# shellcheck shell=bash

wrong_import=$(kho archive writes --dataset ho-kinh-doanh -o csv | tail -n 2 | sed -n 1p)
IFS=, read -r _ _ first_index _ <<<"$wrong_import"

kho() {
    local word previous="" words=()
    for word; do
        case "$previous $word" in
        "--at 20") word=$((first_index - 1)) ;;
        "--load 17") word=$(tr -dc 0-9 <<<"${wrong_import##*,}") ;;
        esac
        words+=("$word")
        previous=$word
    done
    command kho "${words[@]}"
}

# Takes a backup and restores one dataset from it.
restore_from_backup() {
    # The node refuses a backup while that of `kho start` runs.
    until kho node backup n1 today.kho; do sleep 1; done
    kho node extract today.kho --archive archive --backup-key backup.key --dataset ho-kinh-doanh --to lost.jsonl
    kho import ho-kinh-doanh -f lost.jsonl --exact --context owner
    kho cluster verify --timeout 1m
}
