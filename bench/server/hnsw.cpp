// hnsw.cpp - hnswlib for ctypes. vector_peers.py compiles it for this processor: Debian's Python module has no AVX.
#include <hnswlib/hnswlib.h>

using Graph = hnswlib::HierarchicalNSW<float>;

// The spaces are never freed. All vectors have the length 1, so the inner product is the cosine.
extern "C" Graph *hnsw_new(size_t dimensions, size_t count, size_t m, size_t ef_construction)
{
    return new Graph(new hnswlib::InnerProductSpace(dimensions), count, m, ef_construction);
}

extern "C" Graph *hnsw_load(size_t dimensions, const char *path)
{
    return new Graph(new hnswlib::InnerProductSpace(dimensions), path);
}

extern "C" void hnsw_add(Graph *graph, const float *vector, size_t label)
{
    graph->addPoint(vector, label);
}

extern "C" void hnsw_save_and_free(Graph *graph, const char *path)
{
    graph->saveIndex(path);
    delete graph;
}

extern "C" void hnsw_search(Graph *graph, const float *vector, size_t ef, size_t limit, size_t *labels)
{
    graph->setEf(ef);
    for (auto nearest = graph->searchKnn(vector, limit); !nearest.empty(); nearest.pop())
        labels[nearest.size() - 1] = nearest.top().second;
}
