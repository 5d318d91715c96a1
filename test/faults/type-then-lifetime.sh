# Expected: the attribute is transient, because -t and -l set the same option and the last one applies.
crm_attribute -t nodes -l reboot --node=haone -n first-log -v 17
