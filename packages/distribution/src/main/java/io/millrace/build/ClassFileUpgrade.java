package io.millrace.build;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * Copies a jar, and gives class files of Java 5 the version and the stack maps of Java 8. The AOT cache does not accept older ones, so each
 * command would load and verify picocli again. The instructions stay as they are.
 */
final class ClassFileUpgrade {
    private static final ClassFile CLASS_FILES = ClassFile.of(ClassFile.StackMapsOption.GENERATE_STACK_MAPS);

    private ClassFileUpgrade() {}

    /** @param args a class on the class path whose jar is to be copied, and the path of the copy */
    public static void main(String[] args) throws IOException, ClassNotFoundException, URISyntaxException {
        Class<?> inJar = Class.forName(args[0], false, ClassLoader.getSystemClassLoader());
        copy(Path.of(inJar.getProtectionDomain().getCodeSource().getLocation().toURI()), Path.of(args[1]));
    }

    private static void copy(Path from, Path to) throws IOException {
        try (var in = new ZipInputStream(Files.newInputStream(from));
                var out = new ZipOutputStream(Files.newOutputStream(to))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                byte[] bytes = in.readAllBytes();
                ZipEntry copy = new ZipEntry(entry.getName());
                copy.setTimeLocal(entry.getTimeLocal()); // for a reproducible build
                out.putNextEntry(copy);
                out.write(entry.getName().endsWith(".class") ? upgrade(bytes) : bytes);
            }
        }
    }

    private static byte[] upgrade(byte[] bytes) {
        ClassModel model = CLASS_FILES.parse(bytes);
        if (model.majorVersion() >= ClassFile.JAVA_6_VERSION) {
            return bytes;
        }
        byte[] upgraded = CLASS_FILES.transformClass(
                model,
                ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL)
                        .andThen(ClassTransform.endHandler(type -> type.withVersion(ClassFile.JAVA_8_VERSION, 0))));
        List<VerifyError> errors = CLASS_FILES.verify(upgraded);
        if (!errors.isEmpty()) {
            throw new IllegalStateException(
                    "The upgrade of " + model.thisClass().name() + " is invalid: " + errors);
        }
        return upgraded;
    }
}
