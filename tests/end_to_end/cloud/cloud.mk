# What holds on every cloud, against one simulator or several.
sanitized_tests += %D%/architecture.sh %D%/exec.sh %D%/later.sh %D%/operators.sh %D%/programs.sh %D%/subnets.sh
sanitized_tests += %D%/console.sh %D%/ids.sh %D%/quota.sh %D%/too_early.sh
plain_tests += %D%/guide.sh %D%/moved.sh %D%/release_number.sh %D%/simulated_balancer.sh %D%/trial.sh
plain_tests += %D%/gpu_driver.sh %D%/gpu_status.sh %D%/grow.sh
sanitized_tests += %D%/data_disks.sh %D%/login_key.sh %D%/trial_stages.sh
system_tests += %D%/gpu_booted.sh %D%/swarm_workload.sh %D%/trial_application_booted.sh %D%/trial_postgres_booted.sh
