package io.millrace.storage.disk;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout.PathElement;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Arrays;

/** The functions of Linux's C library that Java does not offer. Safe for any thread. */
public final class Libc {
    private static final int O_RDONLY = 0;
    private static final int O_WRONLY = 1;
    private static final int O_CLOEXEC = 0x80000;
    private static final int POSIX_FADV_DONTNEED = 4;
    private static final int ERROR_TEXT_BYTES_MAX = 1024;
    private static final Charset CHARSET =
            Charset.forName(System.getProperty("native.encoding"), Charset.defaultCharset());

    private final MethodHandle open;
    private final MethodHandle fallocate;
    private final MethodHandle fadvise;
    private final MethodHandle close;
    private final MethodHandle strerror;

    /**
     * Links the functions, which can take a tenth of a second.
     *
     * @throws RuntimeException if the JVM denies native access, or has no linker for this platform
     */
    public Libc() {
        Linker.Option errno = Linker.Option.captureCallState("errno");
        open = link(
                "open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT), errno, Linker.Option.firstVariadicArg(2));
        fallocate = link("fallocate", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG), errno);
        fadvise = link("posix_fadvise", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));
        close = link("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
        strerror = link("strerror", FunctionDescriptor.of(ADDRESS, JAVA_INT));
    }

    private static MethodHandle link(String name, FunctionDescriptor signature, Linker.Option... options) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature, options);
    }

    /** Allocates a range of an existing file, which grows if the range lies after its end. */
    void allocate(Path file, long from, long bytes) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(Linker.Option.captureStateLayout());
            int descriptor = open(file, O_WRONLY, arena, state);
            try {
                if ((int) call(fallocate, state, descriptor, 0, from, bytes) < 0) {
                    throw failure(file, state);
                }
            } finally {
                call(close, descriptor);
            }
        }
    }

    /** Frees the cached pages of a range, except for those that are not written to the disk yet, or in use. */
    void dropCached(Path file, long from, long bytes) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            int descriptor = open(file, O_RDONLY, arena, arena.allocate(Linker.Option.captureStateLayout()));
            try {
                int errno = (int) call(fadvise, descriptor, from, bytes, POSIX_FADV_DONTNEED);
                if (errno != 0) {
                    throw new IOException(file + ": " + errorText(errno));
                }
            } finally {
                call(close, descriptor);
            }
        }
    }

    private int open(Path file, int mode, Arena arena, MemorySegment state) throws IOException {
        byte[] name = file.toString().getBytes(CHARSET);
        MemorySegment terminated = arena.allocateFrom(JAVA_BYTE, Arrays.copyOf(name, name.length + 1));
        int descriptor = (int) call(open, state, terminated, mode | O_CLOEXEC);
        if (descriptor < 0) {
            throw failure(file, state);
        }
        return descriptor;
    }

    private IOException failure(Path file, MemorySegment state) {
        long errno = Linker.Option.captureStateLayout().byteOffset(PathElement.groupElement("errno"));
        return new IOException(file + ": " + errorText(state.get(JAVA_INT, errno)));
    }

    /** Returns the text of an error number, in the language of this process. */
    public String errorText(int errno) {
        MemorySegment text = ((MemorySegment) call(strerror, errno)).reinterpret(ERROR_TEXT_BYTES_MAX);
        long length = 0;
        while (text.get(JAVA_BYTE, length) != 0) { // getString supports only the standard character sets
            length++;
        }
        return new String(text.asSlice(0, length).toArray(JAVA_BYTE), CHARSET);
    }

    private static Object call(MethodHandle function, Object... arguments) {
        try {
            return function.invokeWithArguments(arguments);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("A C function has thrown a checked exception", e);
        }
    }
}
