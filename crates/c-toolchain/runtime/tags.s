# The tags that LLVM throws for longjmp and for C++. It leaves them to the runtime to define.
.tagtype __c_longjmp i32
.weak __c_longjmp
__c_longjmp:

.tagtype __cpp_exception i32
.weak __cpp_exception
__cpp_exception:
