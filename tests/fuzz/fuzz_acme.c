/* fuzz_acme.c - the same bytes as DER, as a stored record, as a peer's answer and as lego's output */
#include <string.h>

#include "common/base/base64.h"
#include "common/base/cleanup.h"
#include "node/acme/lego.h"
#include "node/acme/offer.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void read_as_der(const uint8_t *data, size_t size)
{
    static const char *const labels[] = { "CERTIFICATE", "CERTIFICATE REQUEST", "PRIVATE KEY" };
    AUTO_BUFFER struct buffer pem = { 0 };
    struct validity validity;
    for (size_t i = 0; i < ARRAY_COUNT(labels); i++) {
        buffer_printf(&pem, "-----BEGIN %s-----\n", labels[i]);
        base64_encode(&pem, data, size, 0);
        buffer_printf(&pem, "\n-----END %s-----\n", labels[i]);
    }
    x509_request_fits(pem.data, pem.data);
    if (x509_chain_fits(pem.data, pem.data) && !x509_read_validity(pem.data, &validity))
        abort();
}

/* What was read can be scheduled, and comes through an offer. */
static void read_as_record(const char *text, size_t size)
{
    AUTO_BUFFER struct buffer offered = { 0 };
    struct offer offer;
    struct record *record = record_read(text, size);
    if (!record)
        return;
    struct progress *progress = &record->progress;
    int64_t life_s = schedule_life_s(&progress->term);
    schedule_retry(&progress->attempts, life_s, record->changed_at, progress->term.validity.not_after);
    schedule_renewal(&progress->term, schedule_allowance(&progress->attempts, life_s));
    offer_write(record, 1, "key", "nonce", &offered);
    if (!offer_read(&offered, record, "key", "nonce", &offer) || progress_merge(progress, &offer.progress, INT64_MAX))
        abort();
    progress_clear(&offer.progress);
    record_free(record);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    AUTO_BUFFER struct buffer text = { 0 };
    struct trouble trouble;
    struct offer offer;
    read_as_der(data, size);
    read_as_record((const char *)data, size);
    buffer_add_bytes(&text, data, size);
    if (lego_judge_failure(buffer_text(&text), &trouble) == OUTCOME_ISSUED || strpbrk(trouble.text, "\n\033") ||
        offer_read(&text, &(struct record){ .key = "" }, "key", "nonce", &offer))
        abort();
    return 0;
}
