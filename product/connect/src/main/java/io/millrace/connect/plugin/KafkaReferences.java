package io.millrace.connect.plugin;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * Finds the classes, methods and fields of Kafka that the jars of a plug-in use and the class path lacks. It reads class files and runs
 * none. It ignores other libraries, because most jars refer to optional ones.
 */
final class KafkaReferences {
    private static final String KAFKA = "org/apache/kafka/";
    private static final String CLASS = ".class";

    /** Class names have slashes, as in class files. */
    private record Member(String owner, String name, String descriptor) {
        String text() {
            String parameters = descriptor.startsWith("(")
                    ? MethodTypeDesc.ofDescriptor(descriptor).parameterList().stream()
                            .map(ClassDesc::displayName)
                            .collect(Collectors.joining(", ", "(", ")"))
                    : "";
            return owner.replace('/', '.') + '.' + name + parameters;
        }
    }

    private final Set<String> bundled = new HashSet<>();
    private final Set<String> classes = new HashSet<>();
    private final Set<Member> members = new HashSet<>();
    private final Map<String, @Nullable ClassModel> provided = new HashMap<>();

    private KafkaReferences() {}

    /** Returns sorted names. Paths that are not jars are ignored. */
    static List<String> missing(List<Path> jars) throws IOException {
        var references = new KafkaReferences();
        for (Path jar : jars) {
            if (jar.toString().endsWith(".jar")) {
                references.read(jar);
            }
        }
        return references.unresolved();
    }

    private void read(Path jar) throws IOException {
        try (var zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                String name = entry.getName();
                if (name.endsWith(CLASS) && name.startsWith(KAFKA)) {
                    bundled.add(name.substring(0, name.length() - CLASS.length()));
                } else if (name.endsWith(CLASS) && !name.startsWith("META-INF/")) {
                    collect(ClassFile.of().parse(zip.getInputStream(entry).readAllBytes()));
                }
            }
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException(jar.getFileName() + " is damaged, or needs a newer Java (" + e.getMessage() + ')', e);
        }
    }

    private void collect(ClassModel type) {
        for (PoolEntry entry : type.constantPool()) {
            if (entry instanceof ClassEntry used && used.asInternalName().startsWith(KAFKA)) {
                classes.add(used.asInternalName());
            } else if (entry instanceof MemberRefEntry used
                    && used.owner().asInternalName().startsWith(KAFKA)) {
                members.add(new Member(
                        used.owner().asInternalName(),
                        used.name().stringValue(),
                        used.type().stringValue()));
            }
        }
    }

    private List<String> unresolved() throws IOException {
        Set<String> missing = new TreeSet<>();
        for (String name : classes) {
            if (provided(name) == null && !bundled.contains(name)) {
                missing.add(name.replace('/', '.'));
            }
        }
        for (Member member : members) {
            if (provided(member.owner()) != null && !has(member.owner(), member)) {
                missing.add(member.text());
            }
        }
        return List.copyOf(missing);
    }

    private boolean has(String className, Member member) throws IOException {
        ClassModel type = provided(className);
        if (type == null) {
            return false;
        }
        if (type.methods().stream()
                        .anyMatch(method -> method.methodName().equalsString(member.name())
                                && method.methodType().equalsString(member.descriptor()))
                || type.fields().stream()
                        .anyMatch(field -> field.fieldName().equalsString(member.name())
                                && field.fieldType().equalsString(member.descriptor()))) {
            return true;
        }
        if (member.name().equals("<init>")) {
            return false; // constructors are not inherited
        }
        List<ClassEntry> parents = new ArrayList<>(type.interfaces());
        type.superclass().ifPresent(parents::add);
        for (ClassEntry parent : parents) {
            if (has(parent.asInternalName(), member)) {
                return true;
            }
        }
        return false;
    }

    private @Nullable ClassModel provided(String name) throws IOException {
        if (!provided.containsKey(name)) {
            try (InputStream file = KafkaReferences.class.getClassLoader().getResourceAsStream(name + CLASS)) {
                provided.put(name, file == null ? null : ClassFile.of().parse(file.readAllBytes()));
            }
        }
        return provided.get(name);
    }
}
