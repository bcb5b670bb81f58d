/* Keeps small blocks of memory that were freed for the next allocations. Most objects of a script
 * live only briefly, and the engine's arenas take several times as many instructions.
 *
 * A spare block still counts as allocated, and `JS_FreeRuntime` frees it with its arena. */

/* For each size, which comes to at most 2 MB. */
#define MAX_SPARES 256

static inline __attribute__((always_inline)) void *take_spare(JSRuntime *rt, size_t size)
{
    if (size - 1 >= JS_ARENA_MAX_SMALL_SIZE - sizeof(JSMallocBlockHeader))
        return NULL;

    size_t aligned = (size + JS_ARENA_ALIGN - 1) & ~(size_t)(JS_ARENA_ALIGN - 1);
    int index = arena_get_size_index(aligned + sizeof(JSMallocBlockHeader));

    void **block = rt->spares[index];
    if (block) {
        rt->spares[index] = *block;
        rt->spare_counts[index]--;
    }
    return block;
}

static inline __attribute__((always_inline)) bool keep_spare(JSRuntime *rt, void *block)
{
    JSMallocBlockHeader *header = js_rc(block);
    if (header->u.block_idx == JS_ARENA_FREE_NIL)
        return false;

    int index = header->block_size_idx;
    if (rt->spare_counts[index] == MAX_SPARES)
        return false;

    *(void **)block = rt->spares[index];
    rt->spares[index] = block;
    rt->spare_counts[index]++;
    return true;
}
