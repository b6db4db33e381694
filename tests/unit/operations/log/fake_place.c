/* fake_place.c - one place in memory, instead of operations/place; and an scrypt that takes no time */
#include "tests/unit/operations/log/fake_place.h"

#include <dlfcn.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/fs.h"
#include "common/base/io.h"
#include "core/base/error.h"

struct place fake;

int EVP_PBE_scrypt(const char *passphrase, size_t length, const unsigned char *salt, size_t salt_bytes, uint64_t n,
                   uint64_t r, uint64_t p, uint64_t bytes_max, unsigned char *key, size_t key_bytes)
{
    fake.scrypts++;
    if (fake.has_real_scrypt) {
        typeof(EVP_PBE_scrypt) *real = dlsym(RTLD_NEXT, "EVP_PBE_scrypt");
        return real(passphrase, length, salt, salt_bytes, n, r, p, bytes_max, key, key_bytes);
    }
    return key_bytes == 32 && HMAC(EVP_sha256(), passphrase, (int)length, salt, salt_bytes, key, NULL);
}

static void *copy_of(const void *bytes, size_t count)
{
    return memcpy(calloc(count + 1, 1), bytes, count);
}

struct fake_object *fake_find(const char *name)
{
    return bsearch(&name, fake.objects, fake.count, sizeof *fake.objects, text_compare_elements);
}

void fake_remove(const char *name)
{
    struct fake_object *object = fake_find(name);
    if (!object)
        return;
    free(object->name);
    free(object->bytes);
    memmove(object, object + 1, (size_t)(fake.objects + --fake.count - object) * sizeof *object);
}

void fake_put(const char *name, const void *bytes, size_t count)
{
    struct fake_object object = { strdup(name), copy_of(bytes, count), count, fake.now_ms };
    fake_remove(object.name);
    if (fake.count == FAKE_OBJECTS_MAX)
        abort();
    size_t at = fake.count++;
    for (; at > 0 && strcmp(fake.objects[at - 1].name, object.name) > 0; at--)
        fake.objects[at] = fake.objects[at - 1];
    fake.objects[at] = object;
}

size_t fake_count(const char *folder)
{
    size_t count = 0;
    for (size_t i = 0; i < fake.count; i++)
        count += text_begins_with(fake.objects[i].name, folder);
    return count;
}

void fake_reset(void)
{
    while (fake.count)
        fake_remove(fake.objects[fake.count - 1].name);
    memset(&fake, 0, sizeof fake);
}

static void list(struct place_request *request)
{
    request->now_ms = fake.now_ms;
    request->objects = calloc(fake.count + 1, sizeof *request->objects);
    for (const struct fake_object *object = fake.objects; object < fake.objects + fake.count; object++)
        if (text_begins_with(object->name, request->name) &&
            (!request->limit || request->object_count < request->limit))
            request->objects[request->object_count++] =
                (struct place_object){ strdup(object->name), (int64_t)object->count, object->modified_ms };
}

void fake_serve(struct place_request *request)
{
    const struct fake_object *object = fake_find(request->name);
    request->outcome = PLACE_DONE;
    if (request->content_bytes > PLACE_CONTENT_MAX)
        abort();
    if (request->verb == PLACE_LIST) {
        list(request);
    } else if (request->verb == PLACE_DELETE) {
        fake_remove(request->name);
    } else if (request->verb == PLACE_UPLOAD) {
        size_t count;
        AUTO_FREE char *bytes = fs_read(AT_FDCWD, request->file, PLACE_CONTENT_MAX, &count);
        fake_put(request->name, bytes, count);
    } else if (request->verb == PLACE_CREATE) {
        if (!object)
            fake_put(request->name, request->content, request->content_bytes);
        else if (request->skips_comparison || object->count != request->content_bytes ||
                 memcmp(object->bytes, request->content, object->count))
            request->outcome = PLACE_EXISTS;
    } else if (!object) {
        request->outcome = PLACE_ABSENT;
    } else if (request->verb == PLACE_GET) {
        request->found = copy_of(object->bytes, object->count);
        request->found_bytes = object->count;
    } else {
        AUTO_FD int file = open(request->file, O_WRONLY | O_CLOEXEC);
        if (write_all(file, object->bytes, object->count))
            abort();
    }
}

const char *place_address(const struct place *place)
{
    return "fake://team";
}

int place_send(struct place *place, struct place_request *requests, size_t count, struct place_limits limits,
               memories_error **error)
{
    place->round_trips++;
    if (place->serve)
        return place->serve(requests, count) ? 0 : error_set(error, MEMORIES_TRANSIENT, "the place is away");
    for (size_t i = 0; i < count; i++)
        fake_serve(&requests[i]);
    return 0;
}

void place_requests_clear(struct place_request *requests, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        while (requests[i].object_count)
            free(requests[i].objects[--requests[i].object_count].name);
        free(STEAL(requests[i].objects));
        free(STEAL(requests[i].found));
    }
}
