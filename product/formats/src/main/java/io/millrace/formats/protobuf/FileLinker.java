package io.millrace.formats.protobuf;

import com.google.protobuf.DescriptorProtos.Edition;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.SchemaText;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Links a file with its imports. They come from the references of the schema and from {@link BuiltInFiles}, and from nowhere else. */
final class FileLinker {
    /** A schema has no file name. Clients need one in a descriptor, and the Python client sets this one. */
    private static final String ROOT_NAME = "default";

    private final Map<String, FileDescriptor> linked = new HashMap<>();

    FileLinker(List<SchemaText.Import> imports) throws InvalidSchemaException {
        for (SchemaText.Import file : imports) {
            // Clients, too, use their own copy of a built-in file.
            if (!BuiltInFiles.contains(file.name())) {
                try {
                    linked.put(file.name(), link(file.name(), file.text()));
                } catch (InvalidSchemaException e) {
                    throw new InvalidSchemaException("In the reference '" + file.name() + "': " + e.getMessage(), e);
                }
            }
        }
    }

    /** Every statement of source text has one of these characters, and base64 has none. */
    static boolean isSource(String text) {
        return text.indexOf(';') >= 0 || text.indexOf('{') >= 0;
    }

    FileDescriptor link(String text) throws InvalidSchemaException {
        return link(ROOT_NAME, text);
    }

    /** Links source text so that only its {@code message} blocks decide the message indexes. */
    FileDescriptor linkWithMapsLast(String source) throws InvalidSchemaException {
        return link(ROOT_NAME, SourceParser.parse(source, true));
    }

    private FileDescriptor link(String name, String text) throws InvalidSchemaException {
        return link(name, isSource(text) ? SourceParser.parse(text, false) : readDescriptor(text));
    }

    private FileDescriptor link(String name, FileDescriptorProto file) throws InvalidSchemaException {
        FileRules.checkBeforeLinking(file);
        FileDescriptor[] imports = imports(file);
        try {
            FileDescriptor result =
                    FileDescriptor.buildFrom(file.toBuilder().setName(name).build(), imports);
            FileRules.checkStructure(result);
            return result;
        } catch (DescriptorValidationException e) {
            throw new InvalidSchemaException(String.valueOf(e.getMessage()), e);
        } catch (RuntimeException e) {
            // protobuf-java expects descriptors from protoc, and does not check all of their indexes and types.
            throw new InvalidSchemaException("The declarations of the schema do not fit together: " + e, e);
        }
    }

    private FileDescriptor[] imports(FileDescriptorProto file) throws InvalidSchemaException {
        List<FileDescriptor> imports = new ArrayList<>();
        Set<String> paths = new HashSet<>();
        for (String path : file.getDependencyList()) {
            FileDescriptor found = linked.containsKey(path) ? linked.get(path) : BuiltInFiles.find(path);
            if (found == null) {
                throw new InvalidSchemaException("The import '" + path
                        + "' is not among the references. Register that file, and add a reference with this name");
            }
            if (!paths.add(path)) {
                throw new InvalidSchemaException("The file '" + path + "' is imported twice");
            }
            imports.add(found);
        }
        return imports.toArray(FileDescriptor[]::new);
    }

    private static FileDescriptorProto readDescriptor(String text) throws InvalidSchemaException {
        if (text.isBlank()) {
            throw new InvalidSchemaException("The schema is empty");
        }
        FileDescriptorProto file;
        try {
            file = FileDescriptorProto.parseFrom(Base64.getDecoder().decode(text.replaceAll("\\s", "")));
        } catch (IllegalArgumentException | InvalidProtocolBufferException e) {
            throw new InvalidSchemaException(
                    "The schema is neither the text of a .proto file nor a FileDescriptorProto in base64", e);
        }
        if (file.getSyntax().equals("editions")) {
            if (file.getEdition() != Edition.EDITION_2023) {
                throw SourceText.unsupportedEdition(
                        file.hasEdition() ? file.getEdition().name().replace("EDITION_", "") : "of this descriptor");
            }
        } else if (!Set.of("", "proto2", "proto3").contains(file.getSyntax())) {
            throw new InvalidSchemaException("The syntax '" + file.getSyntax() + "' is unknown. Use proto2 or proto3");
        }
        return file;
    }
}
