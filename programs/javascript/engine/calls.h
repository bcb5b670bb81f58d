/* Calls of a script's functions, for the interpreter `JS_CallInternal` of QuickJS (ADR 31).
 *
 * QuickJS makes each such call a call in C, and a guest's stack has room for only a few hundred of
 * those. Here the frames are on the heap, and the interpreter goes from one to the next without
 * returning. Only calls through a built-in function, a getter or a generator still nest in C.
 *
 * `quickjs.patch` includes this file before the interpreter, whose variables the macros use. */

/* Counted in calls, so that it does not depend on the size of a frame. */
#define MAX_CALL_DEPTH 20000
#define CALL_BLOCK_BYTES (16 << 10)

#define ALWAYS_INLINE inline __attribute__((always_inline))

/* Further flags of `JS_CallInternal`. */
#define JS_CALL_FLAG_MAY_PAUSE (1 << 3)
#define JS_CALL_FLAG_RESUME (1 << 4)

/* The interpreter's variables that cannot be found again from the `JSStackFrame`. */
typedef struct Registers {
    JSValue this_obj;
    JSValue new_target;
    JSValueConst *argv;
    int argc;
    JSValue *local_buf;
    JSValue *sp;
} Registers;

/* Memory for frames. Blocks are kept for later calls, and never move. */
typedef struct CallBlock {
    struct CallBlock *next;
    char *end;
    _Alignas(JSValue) char bytes[];
} CallBlock;

typedef struct Call {
    JSStackFrame frame;
    struct Call *outer;
    CallBlock *block;
    char *end;
    int depth;
    /* Values that leave the caller's stack on return. 0 if the caller is a function in C. */
    int operands;
    bool is_tail;
    Registers caller;
    /* Arguments, variables, the stack, and the references of closures. */
    JSValue slots[];
} Call;

typedef struct Pause {
    bool is_paused;
    Registers registers;
} Pause;

static JSValue js_create_from_ctor(JSContext *ctx, JSValueConst ctor, int class_id);

/* The block after that of the `outer` call, with room for at least so many bytes. */
static no_inline CallBlock *next_call_block(JSContext *ctx, Call *outer, size_t bytes)
{
    CallBlock **next = outer ? &outer->block->next : &ctx->rt->call_blocks;
    if (*next && bytes <= (size_t)((*next)->end - (*next)->bytes))
        return *next;

    size_t size = bytes > CALL_BLOCK_BYTES ? bytes : CALL_BLOCK_BYTES;
    CallBlock *block = js_malloc(ctx, sizeof(CallBlock) + size);
    if (!block)
        return NULL;

    block->end = block->bytes + size;
    block->next = *next;
    *next = block;
    return block;
}

static void free_call_blocks(JSRuntime *rt)
{
    while (rt->call_blocks) {
        CallBlock *block = rt->call_blocks;
        rt->call_blocks = block->next;
        js_free_rt(rt, block);
    }
}

/* Returns NULL after throwing an exception. */
static ALWAYS_INLINE Call *push_call(JSContext *ctx, const JSFunctionBytecode *code)
{
    Call *outer = ctx->rt->top_call;
    int depth = outer ? outer->depth + 1 : 1;
    if (unlikely(depth > MAX_CALL_DEPTH)) {
        JS_ThrowStackOverflow(ctx);
        return NULL;
    }

    size_t slots = code->arg_count + code->var_count + code->stack_size + code->var_ref_count;
    size_t bytes = sizeof(Call) + slots * sizeof(JSValue);
    CallBlock *block;
    Call *call;
    if (likely(outer && bytes <= (size_t)(outer->block->end - outer->end))) {
        block = outer->block;
        call = (Call *)outer->end;
    } else {
        block = next_call_block(ctx, outer, bytes);
        if (!block)
            return NULL;
        call = (Call *)block->bytes;
    }

    call->outer = outer;
    call->block = block;
    call->end = (char *)call + bytes;
    call->depth = depth;
    call->operands = 0;
    ctx->rt->top_call = call;
    return call;
}

static ALWAYS_INLINE bool is_script_function(JSValueConst value)
{
    return JS_IsObject(value) && JS_VALUE_GET_OBJ(value)->class_id == JS_CLASS_BYTECODE_FUNCTION;
}

/* QuickJS limits its stack in bytes of memory, but a guest's stack ends after a number of words
 * (GUEST.md section 3, item 4). The interpreter and `flatMap` need many words for their bytes, so
 * they have limits of their own. */
#define MAX_INTERPRETERS 208
#define FLATTEN_MARGIN 10000

typedef struct Nesting {
    JSRuntime *rt;
    int interpreters;
} Nesting;

static ALWAYS_INLINE void end_nesting(Nesting *outer)
{
    outer->rt->interpreters = outer->interpreters;
}

/* A generator counts twice, because more functions in C lie between it and its caller. */
#define LIMIT_NESTING()                                                                            \
    Nesting outer_nesting __attribute__((cleanup(end_nesting))) = {rt, rt->interpreters};          \
    rt->interpreters += flags & JS_CALL_FLAG_GENERATOR ? 2 : 1;                                    \
    if (unlikely(rt->interpreters > MAX_INTERPRETERS))                                             \
    return JS_ThrowStackOverflow(caller_ctx)

/* Calls any other function. Going through the interpreter would put its large frame on the stack
 * twice for each level of a recursion through `map`. */
static ALWAYS_INLINE JSValue call_built_in(JSContext *ctx, JSValueConst function,
                                           JSValueConst self, int argc, JSValueConst *argv)
{
    if (js_poll_interrupts(ctx))
        return JS_EXCEPTION;

    JSClassCall *call = NULL;
    if (likely(JS_IsObject(function)))
        call = ctx->rt->class_array[JS_VALUE_GET_OBJ(function)->class_id].call;
    if (unlikely(!call))
        return JS_ThrowTypeErrorNotAFunction(ctx);
    return call(ctx, function, self, argc, argv, 0);
}

#define SAVE_REGISTERS(to) (to) = (Registers){this_obj, new_target, argv, argc, local_buf, sp}

/* Goes on in the frame `sf`. */
#define LOAD_REGISTERS(from)                                                                       \
    do {                                                                                           \
        this_obj = (from).this_obj;                                                                \
        new_target = (from).new_target;                                                            \
        argv = (from).argv;                                                                        \
        argc = (from).argc;                                                                        \
        local_buf = (from).local_buf;                                                              \
        sp = (from).sp;                                                                            \
        p = JS_VALUE_GET_OBJ(sf->cur_func);                                                        \
        b = p->u.func.function_bytecode;                                                           \
        ctx = b->realm;                                                                            \
        var_refs = p->u.func.var_refs;                                                             \
        arg_buf = sf->arg_buf;                                                                     \
        var_buf = sf->var_buf;                                                                     \
        stack_buf = var_buf + b->var_count;                                                        \
        pc = sf->cur_pc;                                                                           \
    } while (0)

/* Makes `call` the frame of the function `p`, for the `call_argc` values at `call_argv`. Below these,
 * the caller's stack has `others` more operands. */
#define ENTER(call, others, is_tail_call, self, target, call_flags)                                \
    do {                                                                                           \
        (call)->operands = call_argc + (others);                                                   \
        (call)->is_tail = (is_tail_call);                                                          \
        SAVE_REGISTERS((call)->caller);                                                            \
        this_obj = (self);                                                                         \
        new_target = (target);                                                                     \
        argc = call_argc;                                                                          \
        argv = vc(call_argv);                                                                      \
        flags = (flags & JS_CALL_FLAG_MAY_PAUSE) | (call_flags);                                   \
        goto enter;                                                                                \
    } while (0)

#define CALL_IF_SCRIPT(self, others, tail_opcode)                                                  \
    if (is_script_function(call_argv[-1])) {                                                       \
        if (unlikely(js_poll_interrupts(ctx)))                                                     \
            goto exception;                                                                        \
        func_obj = call_argv[-1];                                                                  \
        p = JS_VALUE_GET_OBJ(func_obj);                                                            \
        Call *call = push_call(ctx, p->u.func.function_bytecode);                                  \
        if (unlikely(!call))                                                                       \
            goto exception;                                                                        \
        ENTER(call, others, opcode == (tail_opcode), (self), JS_UNDEFINED, 0);                     \
    }

/* The first half of `JS_CallConstructorInternal`. `end_construction` is the second. */
#define CONSTRUCT_IF_SCRIPT()                                                                      \
    if (is_script_function(call_argv[-2]) && JS_VALUE_GET_OBJ(call_argv[-2])->is_constructor) {    \
        if (unlikely(js_poll_interrupts(ctx)))                                                     \
            goto exception;                                                                        \
        func_obj = call_argv[-2];                                                                  \
        p = JS_VALUE_GET_OBJ(func_obj);                                                            \
        ret_val = JS_UNDEFINED;                                                                    \
        if (!p->u.func.function_bytecode->is_derived_class_constructor)                            \
            ret_val = js_create_from_ctor(ctx, call_argv[-1], JS_CLASS_OBJECT);                    \
        Call *call = JS_IsException(ret_val) ? NULL : push_call(ctx, p->u.func.function_bytecode); \
        if (unlikely(!call)) {                                                                     \
            JS_FreeValue(ctx, ret_val);                                                            \
            goto exception;                                                                        \
        }                                                                                          \
        ENTER(call, 2, false, ret_val, call_argv[-1], JS_CALL_FLAG_CONSTRUCTOR);                   \
    }

static ALWAYS_INLINE JSValue end_construction(JSContext *ctx, JSValue made, JSValue returned)
{
    bool is_replaced = JS_IsObject(returned) || JS_IsException(returned);
    JS_FreeValue(ctx, is_replaced ? made : returned);
    return is_replaced ? returned : made;
}

/* Leaves the frame `sf`, unless it belongs to a generator. If a script has made the call, it goes on
 * with `ret_val`. */
#define RETURN_IF_TO_SCRIPT()                                                                      \
    if (sf == (JSStackFrame *)rt->top_call) {                                                      \
        Call *call = rt->top_call;                                                                 \
        rt->top_call = call->outer;                                                                \
        if (call->operands > 0) {                                                                  \
            if (sf->is_constructor)                                                                \
                ret_val = end_construction(ctx, this_obj, ret_val);                                \
            sf = sf->prev_frame;                                                                   \
            LOAD_REGISTERS(call->caller);                                                          \
            if (unlikely(JS_IsException(ret_val)))                                                 \
                goto exception;                                                                    \
            if (call->is_tail)                                                                     \
                goto done;                                                                         \
            for (i = call->operands; i > 0; i--)                                                   \
                JS_FreeValue(ctx, *--sp);                                                          \
            *sp++ = ret_val;                                                                       \
            goto restart;                                                                          \
        }                                                                                          \
    }

/* Browsers begin with quickly made machine code, and switch to optimised code only when a function
 * is called again (v8.dev/docs/wasm-compilation-pipeline). So the outermost interpreter returns at
 * a jump every now and then, and `call_with_pauses` calls it again. */
static no_inline int tick_and_pause(JSContext *ctx, int flags)
{
    if (__js_poll_interrupts(ctx))
        return -1;
    if (!(flags & JS_CALL_FLAG_MAY_PAUSE))
        return 0;
    ctx->rt->pause->is_paused = true;
    return -1;
}

/* Replaces `js_poll_interrupts` at jumps, where the interpreter is between two instructions. */
#define POLL_AT_JUMP(ctx) (unlikely(--(ctx)->interrupt_counter <= 0) && tick_and_pause(ctx, flags))

#define RETURN_IF_PAUSED()                                                                         \
    if ((flags & JS_CALL_FLAG_MAY_PAUSE) && rt->pause->is_paused) {                                \
        sf->cur_pc = pc;                                                                           \
        SAVE_REGISTERS(rt->pause->registers);                                                      \
        return JS_UNDEFINED;                                                                       \
    }

#define RESUME_IF_PAUSED()                                                                         \
    if (unlikely(flags & JS_CALL_FLAG_RESUME)) {                                                   \
        sf = rt->current_stack_frame;                                                              \
        LOAD_REGISTERS(rt->pause->registers);                                                      \
        goto restart;                                                                              \
    }

static no_inline JSValue call_with_pauses(JSContext *ctx, JSValueConst function, JSValueConst self,
                                          int argc, JSValueConst *argv)
{
    Pause pause;
    ctx->rt->pause = &pause;

    JSValue result;
    int flags = JS_CALL_FLAG_COPY_ARGV | JS_CALL_FLAG_MAY_PAUSE;
    do {
        pause.is_paused = false;
        result = JS_CallInternal(ctx, function, self, JS_UNDEFINED, argc, argv, flags);
        flags |= JS_CALL_FLAG_RESUME;
    } while (pause.is_paused);

    ctx->rt->pause = NULL;
    return result;
}
