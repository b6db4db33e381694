# Four scripts, each joined from its last prerequisite and the modules before it, see __init__.py.
postgresql_base = %D%/server.py %D%/loader.py %D%/databases.py
postgresql_additions = %D%/names.py %D%/postgis.py %D%/foreign.py
single_parts = %D%/durable.py %D%/single.py %D%/single_move.py %D%/single_main.py
postgresql_single = $(postgresql_base) %D%/tuning.py %D%/creation.py $(postgresql_additions) $(single_parts)
# The launcher is in the bootstrap: a change of its text restarts each cluster at its next update.
postgresql_launcher = $(postgresql_base) %D%/tuning.py %D%/creation.py %D%/wal.py %D%/member.py %D%/patroni.py %D%/keeper.py \
	%D%/launcher.py
postgresql_steps = $(postgresql_base) $(postgresql_additions) %D%/wal.py %D%/restorable.py %D%/passwords.py %D%/steps.py
join_python = $(AM_V_GEN)$(MKDIR_P) $(@D) && \
	{ ! grep -H '^from \(postgresql\)\?\..*[(\]$$' $^ || { echo 'write each relative import on one line' >&2; false; }; } && \
	{ $(SED) -s '/^from \(postgresql\)\?\./d; /^if __name__/,$$d' $^ && $(SED) -n '/^if __name__/,$$p' `echo $^ | $(SED) 's/.* //'`; } > $@.tmp && \
	mv $@.tmp $@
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
CLEANFILES += $(postgresql_scripts) $(postgresql_scripts:=.c) %D%/loader.py.c %D%/fetch_launcher.py.c
EXTRA_DIST += %D%/__init__.py $(postgresql_launcher) $(postgresql_additions) $(single_parts) %D%/restorable.py %D%/steps.py \
	%D%/passwords.py %D%/adopting_launcher.py %D%/fetch_launcher.py
