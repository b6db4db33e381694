# Four scripts, each joined from its last prerequisite and the modules before it, see __init__.py.
postgresql_base = %D%/server.py %D%/loader.py %D%/databases.py
postgresql_single = $(postgresql_base) %D%/tuning.py %D%/creation.py %D%/foreign.py node/single_service.py
postgresql_launcher = $(postgresql_base) %D%/tuning.py %D%/creation.py %D%/wal.py %D%/member.py %D%/patroni.py %D%/keeper.py \
	%D%/launcher.py
postgresql_steps = $(postgresql_base) %D%/foreign.py %D%/wal.py %D%/steps.py
join_python = $(AM_V_GEN)$(MKDIR_P) $(@D) && \
	{ $(SED) -s '/^from \(postgresql\)\?\./d; /^if __name__/,$$d' $^ && $(SED) -n '/^if __name__/,$$p' `echo $^ | $(SED) 's/.* //'`; } > $@.tmp && \
	mv $@.tmp $@
# A change of this script's text restarts the database at a deployment's next update. So its parts are joined in the
# released order, without the imports of the last two.
single_parts = %D%/single.py %D%/single_move.py %D%/single_main.py
node/single_service.py: $(single_parts)
	$(AM_V_GEN)$(MKDIR_P) $(@D) && set -- $^ && { \
	$(SED) '/^# ---- Backups/,$$d; s/  # noqa.*//' $$1 && \
	$(SED) -n '/^# ---- Moving/,$$p' $$2 && printf '\n\n' && \
	$(SED) -n '/^# ---- Backups/,$$p' $$1 && printf '\n\n' && \
	$(SED) -n '/^def main/,$$p' $$3; } > $@.tmp && mv $@.tmp $@
node/postgresql_single.py: $(postgresql_single)
	$(join_python)
node/postgresql_launcher.py: $(postgresql_launcher)
	$(join_python)
node/postgresql_adopting_launcher.py: $(postgresql_launcher) %D%/adopting_launcher.py
	$(join_python)
node/postgresql_steps.py: $(postgresql_steps)
	$(join_python)
postgresql_scripts = node/postgresql_single.py node/postgresql_launcher.py node/postgresql_adopting_launcher.py \
	node/postgresql_steps.py
CLEANFILES += node/single_service.py $(postgresql_scripts) $(postgresql_scripts:=.c) %D%/loader.py.c %D%/fetch_launcher.py.c
EXTRA_DIST += %D%/__init__.py $(postgresql_launcher) %D%/foreign.py $(single_parts) %D%/steps.py \
	%D%/adopting_launcher.py %D%/fetch_launcher.py
