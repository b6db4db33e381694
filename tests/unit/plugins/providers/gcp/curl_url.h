/* curl_url.h - what libcurl, which sends the requests, makes of a URL: for tests of what decides where secrets go */
#ifndef TESTS_UNIT_CURL_URL_H
#define TESTS_UNIT_CURL_URL_H

struct curl_place {
    bool is_https, has_user;
    char host[256]; /* in lower case */
};

/* false: it would not send anything there. */
bool curl_place_of(const char *url, struct curl_place *place);
bool curl_place_is_below(const struct curl_place *place, const char *domain);
bool curl_place_is_loopback(const struct curl_place *place);

#endif
