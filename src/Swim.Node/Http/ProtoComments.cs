using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Swim.Node.Http;

/// <summary>
/// Provides the comments of the API's proto files. The descriptors in generated code have none, so the build embeds a descriptor set that
/// includes source information.
/// </summary>
internal sealed class ProtoComments
{
    private readonly TypeRegistry _messages;

    public ProtoComments()
    {
        using var set = typeof(ProtoComments).Assembly.GetManifestResourceStream("api.binpb")!;
        var files = FileDescriptorSet.Parser.ParseFrom(set).File;
        Files = FileDescriptor.BuildFromByteStrings(files.Select(static file => file.ToByteString()));
        _messages = TypeRegistry.FromFiles(Files);
    }

    /// <summary>The API's files, with their comments.</summary>
    public IReadOnlyList<FileDescriptor> Files { get; }

    /// <summary>Returns the lines of the comment before a declaration in <see cref="Files"/>.</summary>
    public static string[] LinesOf(DescriptorBase declaration) => declaration.Declaration?.LeadingComments.Trim() is [_, ..] comment
        ? comment.Split('\n', StringSplitOptions.TrimEntries)
        : [];

    /// <summary>Returns the comment of a generated message, field or enum value in one line, or null if there is none.</summary>
    public string? Of(DescriptorBase generated) => LinesOf(Find(generated)) is [_, ..] lines ? string.Join(' ', lines) : null;

    private DescriptorBase Find(DescriptorBase generated) => generated switch
    {
        FieldDescriptor field => _messages.Find(field.ContainingType.FullName).Fields[field.FieldNumber],
        EnumValueDescriptor value => EnumsBeside(value.EnumDescriptor)[value.EnumDescriptor.Index].Values[value.Index],
        _ => _messages.Find(generated.FullName),
    };

    private IList<EnumDescriptor> EnumsBeside(EnumDescriptor type) => type.ContainingType is { } message
        ? _messages.Find(message.FullName).EnumTypes
        : Files.Single(file => file.Name == type.File.Name).EnumTypes;
}
