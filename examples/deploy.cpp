// deploy.cpp - deploy a configuration from C++, print where it answers, remove it again
//
//     c++ -std=c++23 deploy.cpp $(pkg-config --cflags --libs memories-core) -o deploy
//     MEMORIES_PROVIDER=local ./deploy standalone.yaml
#include <cstdio>
#include <memories/memories.h>
#include <memory>
#include <print>
#include <stdexcept>

template <auto function> struct Free {
    template <typename Object> void operator()(Object *object) const
    {
        function(object);
    }
};
using Text = std::unique_ptr<char, Free<memories_free>>;
using Context = std::unique_ptr<memories_context, Free<memories_context_free>>;
using Config = std::unique_ptr<memories_config, Free<memories_config_free>>;
using Deployment = std::unique_ptr<memories_deployment, Free<memories_deployment_free>>;

// Throws what the library says went wrong, if anything did.
static void check(memories_error *error)
{
    if (!error)
        return;
    Text text(memories_error_text(error));
    memories_error_free(error);
    throw std::runtime_error(text ? text.get() : "out of memory");
}

static void deploy(const char *file)
{
    memories_error *error = nullptr;
    memories_context_options options = MEMORIES_CONTEXT_OPTIONS_INIT;
    options.on_event = [](const memories_event *event, void *) {
        std::print(stderr, "\r{} %", int(100 * event->progress));
    };
    Context context(memories_context_new(&options, &error));
    check(error);
    Config config(memories_config_load(context.get(), file, &error));
    check(error);
    Deployment site(memories_deploy(context.get(), config.get(), 0, &error));
    check(error);
    std::println("{} is {}", memories_deployment_id(site.get()), memories_deployment_status(site.get()));
    for (size_t i = 0; i < memories_deployment_endpoint_count(site.get()); i++)
        std::println("endpoint {}", memories_deployment_endpoint(site.get(), i));
    Deployment gone(memories_delete(context.get(), memories_deployment_id(site.get()), 0, &error));
    check(error);
    std::println("{} is {}", memories_deployment_id(gone.get()), memories_deployment_status(gone.get()));
}

int main(int argc, char **argv)
{
    try {
        deploy(argc == 2 ? argv[1] : throw std::invalid_argument("usage: deploy FILE"));
    } catch (const std::exception &problem) {
        std::println(stderr, "deploy: {}", problem.what());
        return 1;
    }
}
