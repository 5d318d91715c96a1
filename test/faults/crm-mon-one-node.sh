# Expected: prints "online". Agents use this query before a takeover, and treat empty output as a failed peer.
answer=$(crm_mon -1 --include none,nodes --node haone)
case $answer in *Online:*haone*) echo online ;; *) echo gone ;; esac
