#!/bin/sh
# project.sh - beside a memories.yaml, commands need no name or file, and say what they chose and whether it changed
. "${srcdir:-.}/tests/env.sh"
for program in jq python3; do command -v $program >/dev/null || skip "$program is not installed"; done

mkdir "$test_dir/My Shop"
cd "$test_dir/My Shop"
names() { memories list --json | jq -r '[.[].name] | sort | join(" ")'; }
delete_all() { memories list --json | jq -r '.[].id' | xargs -r memories -q delete; }
at_exit delete_all

# answer TEXT COMMAND… - runs the command on a terminal, and types the text
answer() {
    text=$1
    shift
    echo "$text" | python3 "$srcdir/tests/end_to_end/commands/at_terminal.py" "" "$@"
}

echo "without the file, an argument is needed"
expect 2 memories status
contains "$err" "status needs ID, or a memories.yaml in this directory"
expect 2 memories deploy

echo one >version
echo /memories.yaml >.memoriesignore
cat >memories.yaml <<'YAML'
topology: standalone
config:
  update: {watch_s: 0}
  workload:
    directory: .
    services: {worker: sleep 600}
environments:
  staging: {}
YAML

echo "files without a name, in directories with the same name, describe different deployments"
mkdir -p "../other/My Shop"
cp memories.yaml "../other/My Shop"
planned() { memories plan 2>&1 | sed -n 's/^Planning new deployment \(my-shop-[0-9a-f]\{6\}\) .*/\1/p'; }
name=$(planned)
other_name=$(cd "../other/My Shop" || exit; planned)
contains "$other_name" my-shop-
different "$other_name" "$name" "two projects share a deployment"
equal "$(planned)" "$name"
sed -i '1i name: my-shop' memories.yaml

echo "the first deployment"
expect 0 memories validate
contains "$out" "memories.yaml: valid"
expect 4 memories status
contains "$err" 'the deployment "my-shop" of memories.yaml does not exist'
contains "$err" "--env NAME"
expect 0 memories plan
contains "$err" "Planning new deployment my-shop (memories.yaml)"
expect 0 memories deploy
contains "$err" "Creating new deployment my-shop (memories.yaml)"
echo "$err" | lacks "No changes"

echo "deploy updates what exists"
echo two >version
expect 2 memories plan --detailed-exitcode
expect 0 memories deploy --keep-on-failure
contains "$err" "Updating deployment my-shop (memories.yaml)"
contains "$err" "--keep-on-failure has no effect on an update"
echo "$err" | lacks "No changes"
equal "$(names)" my-shop
expect 0 memories run -- cat version
equal "$out" two
contains "$err" "Using deployment my-shop (memories.yaml)"
expect 0 memories deploy
contains "$err" "No changes: this configuration and these files are already deployed."

echo "complete command lines keep their meaning"
echo three >version
expect 0 memories update my-shop
contains "$err" "No changes"
contains "$err" "did not read memories.yaml or your local changes"
expect 0 memories plan my-shop
contains "$err" "To preview those changes, run: memories plan"
expect 0 memories run -- my-shop cat version
equal "$out$err" two
expect 4 memories run my-shpo -- cat version
expect 2 memories backup my-shop

echo "--set changes one value and ships nothing; update alone ships"
expect 0 memories update --set 'workload.environment.KEY=secret:key' --secret key
echo "$err" | lacks "No changes"
equal "$(memories -q run -- cat version)" two
expect 0 memories update --secret key
echo "$err" | lacks "No changes"
expect 0 memories update
equal "$(memories -q run -- cat version)" three
expect 0 memories rollback 1
equal "$(memories -q run -- cat version)" one

echo "commands that only read"
for command in show events export status services env logs releases wait action; do
    expect 0 memories $command
    contains "$err" "Using deployment my-shop (memories.yaml)"
done
equal "$(memories show --json 2>&1 | jq -r .name)" my-shop

echo "a command that had nothing to do says so"
no_changes() { memories "$@" --json | jq -r .no_changes; }
equal "$(no_changes start)" "the deployment was already running"
equal "$(no_changes heal)" "no node had to be replaced, started or restarted"
equal "$(no_changes resume)" "there was no interrupted work to finish"
equal "$(no_changes restart)" null
equal "$(no_changes stop)" null
equal "$(no_changes stop)" "the deployment was already stopped"
expect 0 memories deploy
contains "$err" "The deployment is stopped. To start it, run: memories start my-shop"
equal "$(no_changes start)" null
expect 0 memories rollback 1

echo "--env selects another deployment"
expect 0 memories deploy --env staging
equal "$(names)" "my-shop my-shop-staging"
equal "$(memories -q run --env staging -- cat version)" three
expect 0 memories update --env staging --set workload.environment.A=b
contains "$err" "run: memories deploy --env staging"
expect 0 memories update my-shop-staging
contains "$err" "run: memories deploy --env staging"
expect 2 memories status my-shop --env staging
expect 2 memories status --env stagign
expect 0 memories maintenance off --env staging
expect 2 memories deploy --env staging --allow-data-loss
contains "$err" "memories update my-shop-staging memories.yaml --env staging"

echo "destroying data needs the name or a confirmation"
expect 0 memories backup
backup=$(echo my-shop-2*Z.backup)
for command in delete "delete --yes" "restore $backup --yes" "deploy --allow-data-loss" \
    "heal --node node1 --yes" "action import file=version replace=true"; do
    # shellcheck disable=SC2086 # several words
    expect 2 memories $command
    contains "$err" "needs the deployment's name or a confirmation"
done
expect 1 answer n memories delete
contains "$out" "nothing was deleted"
expect 1 answer n memories deploy --allow-data-loss
contains "$out" "can destroy data of my-shop; continue?"
equal "$(memories -q run -- cat version)" one
expect 0 answer y memories restore "$backup"
expect 0 answer y memories delete --env staging
equal "$(names)" my-shop

echo "the file has no backup to remove"
expect 2 memories backups --remove
contains "$err" "backups needs"

echo "a name is not taken for the beginning of an id"
sed -i '1s/my-shop/standalone/' memories.yaml
expect 4 memories stop

echo "the file is not recommended for another deployment"
expect 0 memories update my-shop
echo "$err" | lacks "memories deploy"

echo "a broken file stops only the commands that need it"
echo 'config: [' >>memories.yaml
expect 3 memories deploy
expect 0 memories status my-shop
