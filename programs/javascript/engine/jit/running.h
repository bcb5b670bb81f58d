/* Runs compiled code on the interpreter's frames, and hands these back when the code exits.
 *
 * Compiled functions call each other on the guest's stack. An exit returns through all of them,
 * after which their frames look as if the interpreter had made the calls. */

/* What compiled code may take of the guest's stack, beside the deepest nesting that `calls.h`
 * allows (GUEST.md section 3, item 4). Beyond that, the interpreter makes the call. */
#define STACK_WORDS 3200
/* A recursion may take so many further words while nothing nests in C. There is little of that
 * below it, and it calls neither built-in functions nor the interpreter. */
#define RECURSION_WORDS 20000
#define SHALLOW_INTERPRETERS 8
#define SHALLOW_BYTES 8000
/* The frames of `run_compiled` and of a step's interpreter. A callback has that of `call_back` in
 * place of the first, and replaces an interpreter. */
#define ENTRY_WORDS 80
#define CALLBACK_WORDS 40
/* `Profile.words` is never less. */
#define LEAST_WORDS 40
/* Inlined functions get their frames only at an exit, which must not be the first to find that the
 * recursion is too deep. `MAX_DEPTH` in `src/jit/translate/inlining.rs` is below this. */
#define INLINED_CALLS 8
/* Compiled code pauses after as many calls and jumps as the interpreter makes in so many ticks. */
#define TICKS_PER_PAUSE 50
#define BUDGET (TICKS_PER_PAUSE * JS_INTERRUPT_COUNTER_INIT)
/* An exit takes about as long as so many watched instructions. */
#define EXIT_COST 20

/* The bits of `CallKind` in `src/jit/bytecode.rs`. */
enum { CALL_METHOD = 1 << 0, CALL_CONSTRUCTOR = 1 << 1, CALL_TAIL = 1 << 2 };

/* In `src/jit/engine.rs`. */
int jit_enter(Activation *activation, Profile *profile, uint32_t at);
void jit_leave(Activation *activation, uint32_t exit, bool is_interrupted);

/* These are not in the frames of C functions, whose size decides where a recursion ends. */
static Activation activations[(STACK_WORDS + RECURSION_WORDS) / LEAST_WORDS + 1];
static Activation *next_activation = activations;
static int free_words = STACK_WORDS;

static ALWAYS_INLINE bool is_below_depth_limit(JSRuntime *rt)
{
    return !rt->top_call || rt->top_call->depth + INLINED_CALLS < MAX_CALL_DEPTH;
}

static ALWAYS_INLINE bool has_room(JSRuntime *rt, int words)
{
    return words <= free_words && is_below_depth_limit(rt);
}

static ALWAYS_INLINE bool has_room_to_recurse(JSRuntime *rt, const Profile *profile)
{
    bool is_shallow = rt->interpreters <= SHALLOW_INTERPRETERS &&
                      rt->stack_top - js_get_stack_pointer() <= SHALLOW_BYTES;
    return is_shallow && profile->is_self_contained &&
           has_room(rt, profile->words - RECURSION_WORDS);
}

static ALWAYS_INLINE int operands_before_args(int kind)
{
    return kind & (CALL_METHOD | CALL_CONSTRUCTOR) ? 2 : 1;
}

/* Pushes a frame for a call with the `argc` values at `argv`. It is enough for a backtrace and for
 * a step, but has no arguments and variables yet. Returns false after throwing an exception. */
static ALWAYS_INLINE bool push_frame(Activation *callee, JSValue function, JSValue self,
                                     JSValue *argv, int argc, int kind)
{
    JSRuntime *rt = jit.ctx->rt;
    JSFunctionBytecode *code = JS_VALUE_GET_OBJ(function)->u.func.function_bytecode;
    Call *call = push_call(jit.ctx, code);
    if (unlikely(!call))
        return false;

    JSStackFrame *frame = &call->frame;
    frame->prev_frame = rt->current_stack_frame;
    frame->cur_func = function;
    frame->arg_buf = argv;
    frame->var_buf = call->slots + code->arg_count;
    frame->is_strict_mode = code->is_strict_mode;
    frame->is_constructor = kind & CALL_CONSTRUCTOR;
    rt->current_stack_frame = frame;

    callee->registers.this_obj = self;
    callee->registers.new_target = kind & CALL_CONSTRUCTOR ? argv[-1] : JS_UNDEFINED;
    callee->registers.argv = argv;
    callee->registers.argc = argc;
    callee->frame = frame;
    callee->function = JS_VALUE_GET_OBJ(function);
    callee->profile = code->profile;
    callee->is_complete = false;
    return true;
}

/* The rest of what the interpreter does for a call. The frame gets its own copy of the
 * arguments. */
static no_inline void complete_frame(Activation *activation)
{
    JSFunctionBytecode *code = activation->profile->function;
    JSStackFrame *frame = activation->frame;
    Registers *registers = &activation->registers;

    JSValue *slots = frame->var_buf - code->arg_count;
    for (int i = 0; i < code->arg_count + code->var_count; i++) {
        bool is_given = i < code->arg_count && i < registers->argc;
        slots[i] = is_given ? js_dup(registers->argv[i]) : JS_UNDEFINED;
    }

    registers->local_buf = slots;
    frame->arg_buf = slots;
    frame->arg_count = code->arg_count;

    frame->var_refs = (JSVarRef **)(frame->var_buf + code->var_count + code->stack_size);
    frame->var_ref_count = code->var_ref_count;
    for (int i = 0; i < code->var_ref_count; i++)
        frame->var_refs[i] = NULL;
    frame->cur_gc_obj = NULL;
    activation->is_complete = true;
}

static no_inline void free_variables(Activation *activation)
{
    JSRuntime *rt = jit.ctx->rt;
    close_var_refs(rt, activation->frame);
    JSValue *end = activation->frame->var_buf + activation->profile->var_count;
    for (JSValue *slot = activation->registers.local_buf; slot < end; slot++)
        JS_FreeValueRT(rt, *slot);
}

/* Makes the interpreter return from the callee's frame to that of the caller. */
static void link_frames(Activation *caller, Activation *callee, int kind)
{
    Call *call = (Call *)callee->frame;
    call->operands = callee->registers.argc + operands_before_args(kind);
    call->is_tail = kind & CALL_TAIL;
    call->caller = caller->registers;
    /* Another exit may complete the caller's frame only later. */
    if (!caller->is_complete)
        call->caller.local_buf = caller->frame->var_buf - caller->profile->arg_count;
    call->caller.sp = (JSValue *)callee->registers.argv + callee->registers.argc;
}

/* For `jit_leave`: the interpreter goes on at this instruction. */
void jit_set_position(Activation *activation, uint32_t at, uint32_t depth)
{
    activation->frame->cur_pc = activation->profile->function->byte_code_buf + at;
    activation->registers.sp = activation->frame->var_buf + activation->profile->var_count + depth;
}

/* For `jit_leave`: makes the call that was inlined, whose operands are on top of the stack. The
 * activation is then the callee's. A constructor takes `self`. */
void jit_push_inlined(Activation *activation, int argc, int kind, JSValue self)
{
    Activation callee;
    JSValue *argv = activation->registers.sp - argc;
    if (!push_frame(&callee, argv[kind & CALL_CONSTRUCTOR ? -2 : -1], self, argv, argc, kind))
        abort();
    complete_frame(&callee);
    link_frames(activation, &callee, kind);
    *activation = callee;

    if (!(kind & CALL_CONSTRUCTOR))
        JS_FreeValue(jit.ctx, self);
}

/* Fills in the frame after an exit. The first one says where the interpreter goes on. */
static no_inline void leave(Activation *activation, JSValue exit)
{
    if (!activation->is_complete)
        complete_frame(activation);
    spend_patience(activation->profile, EXIT_COST);

    Activation innermost = *activation;
    jit_leave(&innermost, JS_VALUE_GET_INT(exit), jit.outcome != OUTCOME_NONE);
    if (jit.outcome != OUTCOME_SUSPENDED) {
        jit.registers = innermost.registers;
        jit.result = jit.outcome == OUTCOME_THROWN ? JS_EXCEPTION : JS_UNDEFINED;
    }
    jit.outcome = OUTCOME_SUSPENDED;
}

static ALWAYS_INLINE JSValue run_code(CompiledCode *code, Activation *activation, int entry,
                                      int words)
{
    free_words -= words;
    next_activation = activation + 1;
    JSValue result = code(activation, entry);
    next_activation = activation;
    free_words += words;

    if (unlikely(JS_IsException(result)))
        leave(activation, result);
    return result;
}

/* Runs the call that `push_frame` has begun. Its frame stays if the code exits. */
static ALWAYS_INLINE JSValue run_call(Activation *callee, int words)
{
    Profile *profile = callee->profile;
    bool lacks_args = callee->registers.argc < (int)profile->arg_count;
    if (unlikely(profile->has_captured_variables || lacks_args))
        complete_frame(callee);

    JSValue result = run_code(profile->code, callee, 0, words);
    if (unlikely(JS_IsException(result)))
        return result;

    if (unlikely(callee->is_complete))
        free_variables(callee);
    jit.ctx->rt->current_stack_frame = callee->frame->prev_frame;
    jit.ctx->rt->top_call = ((Call *)callee->frame)->outer;
    return result;
}

static ALWAYS_INLINE JSValue fail(Activation *caller, JSValue *sp, Outcome outcome)
{
    caller->registers.sp = sp;
    jit.outcome = outcome;
    return JS_EXCEPTION;
}

static ALWAYS_INLINE bool is_script_constructor(JSValue value)
{
    return is_script_function(value) && JS_VALUE_GET_OBJ(value)->is_constructor;
}

/* Calls a function for compiled code, which still owns the operands. `after` is the next
 * instruction. Without a result, the code must exit. */
static ALWAYS_INLINE JSValue call_any(Activation *caller, JSValue *argv, int argc, int kind,
                                      uint32_t after)
{
    JSContext *ctx = jit.ctx;
    JSRuntime *rt = ctx->rt;
    caller->frame->cur_pc = caller->profile->function->byte_code_buf + after;

    bool is_construction = kind & CALL_CONSTRUCTOR;
    JSValue function = argv[is_construction ? -2 : -1];
    JSValue self = kind & CALL_METHOD ? argv[-2] : JS_UNDEFINED;
    if (!is_script_function(function)) {
        if (free_words < 0)
            return JS_EXCEPTION;
        JSValue result = is_construction
                             ? JS_CallConstructorInternal(ctx, function, argv[-1], argc, argv, 0)
                             : call_built_in(ctx, function, self, argc, argv);
        return JS_IsException(result) ? fail(caller, argv + argc, OUTCOME_THROWN) : result;
    }

    Profile *profile = JS_VALUE_GET_OBJ(function)->u.func.function_bytecode->profile;
    if (unlikely(!profile || !profile->code))
        return JS_EXCEPTION;
    if (unlikely(!has_room(rt, profile->words)) && !has_room_to_recurse(rt, profile))
        return JS_EXCEPTION;

    if (is_construction) {
        /* Another `new.target`, such as a proxy, could run a script for its prototype. */
        if (!is_script_constructor(function) || !is_script_constructor(argv[-1]))
            return JS_EXCEPTION;
        if (!profile->is_derived_constructor)
            self = js_create_from_ctor(ctx, argv[-1], JS_CLASS_OBJECT);
        if (JS_IsException(self))
            return fail(caller, argv + argc, OUTCOME_THROWN);
    }

    Activation *callee = next_activation;
    if (unlikely(!push_frame(callee, function, self, argv, argc, kind))) {
        if (is_construction)
            JS_FreeValue(ctx, self);
        return fail(caller, argv + argc, OUTCOME_THROWN);
    }

    JSValue result = run_call(callee, profile->words);
    if (unlikely(JS_IsException(result))) {
        link_frames(caller, callee, kind);
        return JS_EXCEPTION;
    }
    return is_construction ? end_construction(ctx, self, result) : result;
}

static JSValue call_function(Activation *caller, JSValue *argv, int argc, int kind, uint32_t after)
{
    return call_any(caller, argv, argc, kind & ~CALL_CONSTRUCTOR, after);
}

static JSValue call_constructor(Activation *caller, JSValue *argv, int argc, int kind,
                                uint32_t after)
{
    return call_any(caller, argv, argc, CALL_CONSTRUCTOR, after);
}

static no_inline bool can_call_back(JSRuntime *rt, JSValue function)
{
    if (!is_script_function(function))
        return false;
    Profile *profile = JS_VALUE_GET_OBJ(function)->u.func.function_bytecode->profile;
    return profile && profile->code && !profile->is_provisional &&
           has_room(rt, profile->words + CALLBACK_WORDS) && rt->interpreters < MAX_INTERPRETERS &&
           !js_check_stack_overflow(rt, jit.interpreter_bytes);
}

/* Calls a compiled function for the engine, such as the callback of `map`. It counts towards the
 * limits of nesting like the interpreter that it replaces. */
static no_inline JSValue call_back(JSValue function, JSValue self, int argc, JSValue *argv)
{
    JSContext *ctx = jit.ctx;
    JSRuntime *rt = ctx->rt;
    Activation *callee = next_activation;
    if (unlikely(!push_frame(callee, function, self, argv, argc, 0)))
        return JS_EXCEPTION;

    rt->interpreters++;
    rt->stack_limit += jit.interpreter_bytes;
    JSValue result = run_call(callee, callee->profile->words + CALLBACK_WORDS);
    rt->stack_limit -= jit.interpreter_bytes;
    rt->interpreters--;
    if (likely(!JS_IsException(result)))
        return result;

    jit.outcome = OUTCOME_NONE;
    if (jit.has_stale_lookups)
        refresh_lookups();

    free_words -= CALLBACK_WORDS;
    result = JS_CallInternal(ctx, function, self, JS_UNDEFINED, 0, NULL, JS_CALL_FLAG_TAKE_OVER);
    free_words += CALLBACK_WORDS;
    return result;
}

/* Makes up for the ticks that compiled code has left out. Returns whether a check has ended it. */
static bool tick_after_pause(void)
{
    jit.budget = BUDGET;
    jit.pauses++;

    JSRuntime *rt = jit.ctx->rt;
    for (int i = 0; i < TICKS_PER_PAUSE; i++) {
        if (rt->interrupt_handler(jit.ctx, rt->interrupt_opaque)) {
            JS_ThrowInterrupted(jit.ctx);
            return true;
        }
    }
    return false;
}

static no_inline Handover resume_interpreter(void)
{
    JSStackFrame *frame = jit.ctx->rt->current_stack_frame;
    Profile *profile = JS_VALUE_GET_OBJ(frame->cur_func)->u.func.function_bytecode->profile;
    observe(profile, frame->cur_pc - profile->function->byte_code_buf, frame, jit.registers.sp);
    return HANDOVER_EXITED;
}

/* Goes on with compiled code from the interpreter's state in `jit.registers`. */
static no_inline Handover run_compiled(JSStackFrame *frame)
{
    JSObject *function = JS_VALUE_GET_OBJ(frame->cur_func);
    Profile *profile = function->u.func.function_bytecode->profile;
    if (!has_room(jit.ctx->rt, profile->words + ENTRY_WORDS))
        return resume_interpreter();

    Activation *activation = next_activation;
    *activation = (Activation){jit.registers, frame, function, profile, .is_complete = true};
    uint32_t at = frame->cur_pc - profile->function->byte_code_buf;
    int entry = profile->sites[at].flags & SITE_RESUMABLE ? jit_enter(activation, profile, at) : 0;
    if (entry < 0)
        return resume_interpreter();

    if (unlikely(jit.has_stale_lookups))
        refresh_lookups();

    CompiledCode *code = profile->code;
    if (profile->is_provisional)
        profile->code = NULL;

    JSValue result = run_code(code, activation, entry, profile->words + ENTRY_WORDS);
    if (likely(!JS_IsException(result))) {
        jit.result = result;
        return HANDOVER_RETURNED;
    }

    jit.outcome = OUTCOME_NONE;
    if (JS_IsException(jit.result))
        return HANDOVER_THROWN;
    if (jit.budget >= 0)
        return resume_interpreter();
    return tick_after_pause() ? HANDOVER_THROWN : HANDOVER_PAUSED;
}
