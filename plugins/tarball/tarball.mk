# `make dist-plugins` writes a source tarball for each plugin, even an omitted one, and `make dist-provider-aws` writes one
# (docs/sdk/plugin-tarballs.md). The provider local has none: it needs helper programs that are installed with the core.
EXTRA_DIST += %D%/make_tarball.py %D%/template/Makefile.am.in %D%/template/README.md.in %D%/template/configure.ac.in

tarball_directory = .
plugin_names = $(basename $(notdir $(wildcard $(srcdir)/plugins/$(1)/*/*.mk)))
plugin_modules = $(foreach name,$(call plugin_names,$(1)),plugins/$(1)/$(name)/$(2)-$(name).la)
tarball_modules = $(filter-out %/provider-local.la,$(call plugin_modules,providers,provider) $(call plugin_modules,topologies,topology))
tarball_target = $(patsubst %.la,dist-%,$(notdir $(1)))
tarball_targets = $(call tarball_target,$(tarball_modules))

# A tarball's contents follow from the variables that build the module here. Each function takes the path of a .la file.
automake_name = $(subst /,_,$(subst -,_,$(subst .,_,$(1))))
link_closure = $(1) $(foreach part,$($(automake_name)_LIBADD),$(call link_closure,$(part)))
own_sources = $($(automake_name)_SOURCES) $(nodist_$(automake_name)_SOURCES)
tarball_sources = $(sort $(filter %.c,$(foreach part,$(link_closure),$(call own_sources,$(part)))))
tarball_packages = $(sort $(filter-out %.la,$(link_closure)))

# In the recipe, a system library expands to its name in configure.ac instead of this machine's linker flags.
tarball_package_rule = $(tarball_targets): private override $(1)_LIBS = $(1)
$(foreach package,JSON_C OPENSSL XML2 ZLIB,$(eval $(call tarball_package_rule,$(package))))

tarball_source_rule = $(tarball_target): $(tarball_sources)
$(foreach module,$(tarball_modules),$(eval $(call tarball_source_rule,$(module))))

tarball_module = $(filter %/$(@:dist-%=%.la),$(tarball_modules))
$(tarball_targets): include/memories/version.h
	$(AM_V_GEN)$(SYSTEM_PYTHON) -I '$(srcdir)/%D%/make_tarball.py' --module $(@:dist-%=%) --version $(VERSION) \
	  --abi-minor $(ABI_MINOR) --srcdir '$(srcdir)' --output '$(tarball_directory)' \
	  $(addprefix --package=,$(call tarball_packages,$(tarball_module))) $(call tarball_sources,$(tarball_module))

dist-plugins: $(tarball_targets)
.PHONY: dist-plugins $(tarball_targets)
