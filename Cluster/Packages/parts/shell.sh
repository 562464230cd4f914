# A part of `test`: no test, but a shell on the workstation, beside six empty machines and an empty bucket.
# shellcheck shell=bash disable=SC2034,SC2154 # `test` and steps.sh set and read the variables

power_on "${six[@]}"
for name in "${six[@]}"; do echo "$name: ${address[$name]}"; done
cat <<END
ssh_user = "admin", packages = "./packages", archive = "s3+http://127.0.2.1:8333/kho-archive"
The store's key is kho, and its secret $secret. No volume is encrypted.
The machines share 127.0.0.1, so only one can have each kind of kho-http. All ends with this shell.
END
bash
