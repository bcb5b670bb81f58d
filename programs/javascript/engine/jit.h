/* The engine's side of the compiler (ADR 33): its state, and its hooks in the interpreter.
 *
 * `quickjs.patch` includes this file after `calls.h`, and the files in `jit/` at the end of the
 * engine. `src/jit/engine.rs` declares the same structs and functions for Rust. */

/* Further flags of `JS_CallInternal`. Run one instruction of the activation in `argv`: */
#define JS_CALL_FLAG_STEP (1 << 5)
/* Finish the call that compiled code has left in `jit.registers`: */
#define JS_CALL_FLAG_TAKE_OVER (1 << 6)
/* Only note where the interpreter's frame ends: */
#define JS_CALL_FLAG_MEASURE (1 << 7)

/* While a function is watched, this replaces each of its opcodes. So other functions pay
 * nothing. */
#define OP_watch OP_invalid

#define MAX_TARGETS 4

/* What the interpreter has seen at one instruction. `src/jit/feedback.rs` explains the fields. */
typedef struct Site {
    uint16_t flags;
    uint16_t operands[3];
    void *targets[MAX_TARGETS];
    uint8_t classes[MAX_TARGETS];
    uint16_t *slots;
    uint32_t slot_count;
} Site;

struct Activation;

/* Returns the function's result, or the number of an exit under the tag of exceptions. */
typedef JSValue CompiledCode(struct Activation *activation, int entry);

/* A function that is watched, and perhaps compiled. */
typedef struct Profile {
    /* With the original opcodes. */
    uint8_t *bytecode;
    /* One for each byte. NULL if the function is left to the interpreter. */
    Site *sites;
    JSValue *constants;
    uint32_t length;
    uint32_t constant_count;
    uint32_t arg_count;
    uint32_t var_count;
    bool is_strict;
    bool can_suspend;
    bool is_derived_constructor;
    bool has_captured_variables;
    /* Whether `code` has no steps. */
    bool is_self_contained;
    /* Whether `code` serves only one call, so that the next ones are watched. */
    bool is_provisional;
    /* Its place in the compiler's list. */
    uint32_t number;
    CompiledCode *code;
    /* What a call of `code` takes of the guest's stack. */
    int32_t words;
    /* Instructions that are watched before the compiler is asked again. */
    int32_t patience;
    /* Counts what the sites have learnt. */
    uint32_t changes;
    JSFunctionBytecode *function;
    struct Profile *next;
} Profile;

/* A call that runs as compiled code. */
typedef struct Activation {
    Registers registers;
    JSStackFrame *frame;
    JSObject *function;
    Profile *profile;
    /* False if the frame's arguments and variables have not been filled in. */
    bool is_complete;
} Activation;

/* Why a call or a step of compiled code has no result. */
typedef enum Outcome {
    /* Nothing has happened, so the interpreter repeats the instruction. */
    OUTCOME_NONE,
    OUTCOME_THROWN,
    /* The interpreter has taken over the called function, which will return to it. */
    OUTCOME_SUSPENDED,
} Outcome;

/* A reference that feedback or compiled code depends on. */
typedef struct Held {
    struct Held *next;
    JSValue value;
    JSShape *shape;
} Held;

/* The state for one engine. Compiled code has its address, so a replay replaces the contents. */
static struct Jit {
    JSContext *ctx;
    struct Jit *outer;
    /* Only functions of this file are sampled. */
    JSAtom script;
    bool is_eager;
    bool has_immutable_buffers;
    bool has_stale_lookups;
    int first_lookup;
    int samples;
    /* What a call of the interpreter takes of the stack in memory. */
    uintptr_t interpreter_bytes;
    /* Calls and jumps that compiled code may make before it pauses. */
    int32_t budget;
    uint32_t pauses;
    Profile *profiles;
    Held *held;
    Outcome outcome;
    /* Where the interpreter goes on, and what compiled code has returned to it. */
    Registers registers;
    JSValue result;
    /* The built-in `next` of array iterators, and their prototype. */
    JSValue array_next;
    JSObject *array_iterators;
    /* That of arrow functions and methods, once compiled code has made one. */
    JSShape *closure_shape;
    /* The strings of one 8-bit character. */
    JSValue letters[256];
} jit;

/* How compiled code has come back to the interpreter. */
typedef enum Handover {
    HANDOVER_RETURNED,
    HANDOVER_THROWN,
    /* It can go on at once. */
    HANDOVER_PAUSED,
    /* The interpreter must run at least one instruction, so that a guess cannot fail for ever. */
    HANDOVER_EXITED,
} Handover;

static bool watch_instruction(JSStackFrame *sf, Profile *profile, const uint8_t *pc, JSValue *sp);
static Handover run_compiled(JSStackFrame *sf);
static void watch_if_in_script(JSFunctionBytecode *function);
static bool can_call_back(JSRuntime *rt, JSValue function);
static JSValue call_back(JSValue function, JSValue self, int argc, JSValue *argv);

/* The interpreter adds `to_opcode` to the address of its next opcode, and then sets it to 0. A jump
 * into its `switch` would be simpler, but makes clang's code for the whole loop slower. */
static ALWAYS_INLINE ptrdiff_t distance_to_original(const JSFunctionBytecode *function)
{
    return function->profile->bytecode - function->byte_code_buf;
}

static ALWAYS_INLINE void watch_if_eager(JSContext *ctx, JSFunctionBytecode *function)
{
    if (unlikely(jit.is_eager) && ctx == jit.ctx)
        watch_if_in_script(function);
}

#define BEGIN_IF_FOR_COMPILED_CODE()                                                               \
    ptrdiff_t to_opcode = 0;                                                                       \
    if (unlikely(flags >= JS_CALL_FLAG_STEP)) {                                                    \
        if (flags & JS_CALL_FLAG_MEASURE) {                                                        \
            jit.interpreter_bytes -= js_get_stack_pointer();                                       \
            return JS_UNDEFINED;                                                                   \
        }                                                                                          \
        Registers *registers = argv ? &((Activation *)argv)->registers : &jit.registers;           \
        sf = rt->current_stack_frame;                                                              \
        LOAD_REGISTERS(*registers);                                                                \
        if (flags & JS_CALL_FLAG_STEP)                                                             \
            to_opcode = distance_to_original(b);                                                   \
        else if (JS_IsException(jit.result))                                                       \
            goto exception;                                                                        \
        goto restart;                                                                              \
    }

#define THROW_IF_STEP()                                                                            \
    if (unlikely(flags & JS_CALL_FLAG_STEP)) {                                                     \
        sf->cur_pc = pc;                                                                           \
        jit.registers.sp = sp;                                                                     \
        return JS_EXCEPTION;                                                                       \
    }

/* Pretends to change these variables. Otherwise clang computes a dozen values from them before the
 * loop, and each takes a word of the guest's stack at every level of a recursion through `map`. */
#define KEEP_IN_LOOP() __asm__("" : "+r"(this_obj), "+r"(new_target), "+r"(argc), "+r"(ctx))

/* The instruction `OP_watch`, which also ends a step. Compiled code may come back in the frame of a
 * function that it has called. */
#define WATCH()                                                                                    \
    if (flags & JS_CALL_FLAG_STEP)                                                                 \
        return JS_UNDEFINED;                                                                       \
    pc--;                                                                                          \
    if (!watch_instruction(sf, b->profile, pc, sp)) {                                              \
        to_opcode = distance_to_original(b);                                                       \
        KEEP_IN_LOOP();                                                                            \
        BREAK;                                                                                     \
    }                                                                                              \
    sf->cur_pc = pc;                                                                               \
    SAVE_REGISTERS(jit.registers);                                                                 \
    i = run_compiled(sf);                                                                          \
    if (i == HANDOVER_RETURNED) {                                                                  \
        ret_val = jit.result;                                                                      \
        sp = stack_buf;                                                                            \
        goto done;                                                                                 \
    }                                                                                              \
    sf = rt->current_stack_frame;                                                                  \
    LOAD_REGISTERS(jit.registers);                                                                 \
    if (i == HANDOVER_THROWN)                                                                      \
        goto exception;                                                                            \
    to_opcode = i == HANDOVER_PAUSED ? 0 : distance_to_original(b);                                \
    goto restart
