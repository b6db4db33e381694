"""The account that is simulated: its number, keys and settings."""

ACCOUNT = "123456789012"

SETTINGS = {
    "account": ACCOUNT,   # whose credentials those of the tests are
    "shown_ms": 0,        # after which what was made can be seen
    "launch_ms": 0,       # from pending to running, and what else takes its time
    "stop_ms": 0,
    "terminate_ms": 0,
    "nat_ms": 0,
    "without_key": "",    # the caller may not use the disks' key: a new volume is "deleting" at once, or "gone"
    "volume_ms": 0,       # from creating to available
    "detach_ms": 0,       # for which a volume is still in use after its instance has ended
    "stuck_attachments": False,  # a volume that is attached now stays "attaching" until it is detached
    "modifying_ms": 0,    # the two states of a volume's modification
    "optimizing_ms": 0,
    "balancer_ms": 0,     # from provisioning to active; ../common/balancer.py has more settings
    "gateway_misses": 0,  # so many requests for a balancer do not see an internet gateway that has been attached
    "interface_ms": 0,    # for which the interface of a terminated instance or a deleted balancer is still there
    "profile_ms": 0,      # after which EC2 knows a new instance profile
    "session_ms": 0,      # after which a role's credentials are refused, whatever was said of their end; 0: then
    "console": "",        # what each serial console shows, if there are no machines
    "clock_offset_s": 0,  # what this account's clock is ahead of everybody's
    "vpc_limit": 5,
    "address_limit": 5,
    "vcpu_limit": 640,
    "plan": "PAID",       # or "FREE", which has a few instance types only
    "alarm_burst": 15,    # calls of PutMetricAlarm that are taken at once; then three a second
    "scarce": [],         # instances for whose start there is no capacity
    "disabled_regions": [],
    "public_access": "off",  # the mode of VPC Block Public Access
    "page_max": 1000,     # the most that a list gives at a time
    "zones": "abcd",      # of every region
    "disturbed_zone": "",  # of whose instances AWS can't tell, and which it can't change
    "disturbed_lists": "fail",  # without ids: "fail", as its documentation says, or "shorten": those are left out
    "cpu_demand": 0,      # a load that the running instances share, in per cent of one; 0: there is none
    "missing_key_pairs": [],  # all other names exist
    "deprecated_images": False,  # they can be launched, but a search leaves them out
    "newer_image": False,  # Canonical has published another image for amd64 beside the first one
    "republished": False,  # Canonical has another image for amd64, and has withdrawn the first one
}
KEYS = {"AKIASIMULATOR": {"secret": "simulated secret", "arn": f"arn:aws:iam::{ACCOUNT}:user/tester"}}
