using System.Text.RegularExpressions;
using Google.Protobuf.Reflection;
using static Swim.Node.Http.ProtoComments;

namespace Swim.Docs.Tests.Protos;

/// <summary>Writes the gRPC reference page from descriptors that have comments.</summary>
internal sealed partial class GrpcReference(IReadOnlyList<FileDescriptor> files)
{
    private const string Introduction = """
        # gRPC reference

        <!-- Generated from protos/swim/v1. To update: SWIM_APPROVE=1 ./scripts/test.sh Swim.Docs.Tests --filter GrpcReference -->

        This page lists the services, messages and enums of the package `swim.v1`. Nodes serve them on port 7400 by default. For a
        first call, see the [cluster quick start](../guide/cluster-quickstart.md). For errors and authentication, see
        [HTTP and gRPC API](api.md#grpc).
        """;

    public string Write()
    {
        var services = files.SelectMany(static file => file.Services).ToList();
        var messages = files.SelectMany(static file => WithNested(file.MessageTypes)).ToList();
        var enums = files.SelectMany(static file => file.EnumTypes).Concat(messages.SelectMany(static message => message.EnumTypes));
        string[] blocks =
        [
            Introduction.ReplaceLineEndings("\n"),
            Table(["Service", "File", "Description"], services.Select(static service => new[]
            {
                Link(service.Name), $"[{Path.GetFileName(service.File.Name)}](../../protos/{service.File.Name})",
                Cell(LinesOf(service).TakeWhile(static line => line.Length > 0)),
            })),
            .. services.SelectMany(Service),
            "## Messages",
            .. messages.OrderBy(NameOf, StringComparer.OrdinalIgnoreCase).SelectMany(Message),
            "## Enums",
            .. enums.OrderBy(NameOf, StringComparer.OrdinalIgnoreCase).SelectMany(Enumeration),
        ];
        return string.Join("\n\n", blocks.Where(static block => block.Length > 0)) + "\n";
    }

    private static IEnumerable<MessageDescriptor> WithNested(IEnumerable<MessageDescriptor> messages) => messages
        .Where(static message => !message.IsMapEntry).SelectMany(static message => WithNested(message.NestedTypes).Prepend(message));

    private static IEnumerable<string> Service(ServiceDescriptor service) =>
    [
        $"## {service.Name}",
        Prose(LinesOf(service)),
        .. service.Methods.SelectMany(method => new[]
        {
            $"### {method.Name}",
            $"`{service.FullName}/{method.Name}`: {Body(method.InputType, method.IsClientStreaming)} → "
                + Body(method.OutputType, method.IsServerStreaming),
            Prose(LinesOf(method)),
        }),
    ];

    private static IEnumerable<string> Message(MessageDescriptor message) =>
    [
        $"### {NameOf(message)}",
        Prose(LinesOf(message)),
        message.Fields.InDeclarationOrder() is [_, ..] fields
            ? Table(["Field", "Number", "Type", "Description"], fields.Select(static field => new[]
            {
                $"`{field.Name}`", $"{field.FieldNumber}", DeclaredType(field), Cell(LinesOf(field)),
            }))
            : "This message has no fields.",
    ];

    private static IEnumerable<string> Enumeration(EnumDescriptor type) =>
    [
        $"### {NameOf(type)}",
        Prose(LinesOf(type)),
        Table(["Value", "Number", "Description"],
            type.Values.Select(static value => new[] { $"`{value.Name}`", $"{value.Number}", Cell(LinesOf(value)) })),
    ];

    private static string Body(MessageDescriptor type, bool isStream) => (isStream ? "stream " : "") + Link(NameOf(type));

    private static string DeclaredType(FieldDescriptor field) => field switch
    {
        { IsMap: true, MessageType.Fields: var entry } => $"map&lt;{TypeOf(entry[1])}, {TypeOf(entry[2])}>",
        { IsRepeated: true } => $"repeated {TypeOf(field)}",
        { RealContainingOneof: { } oneof } => $"{TypeOf(field)}, in oneof `{oneof.Name}`",
        { ContainingOneof.IsSynthetic: true } => $"optional {TypeOf(field)}",
        _ => TypeOf(field),
    };

    private static string TypeOf(FieldDescriptor field) => field.FieldType switch
    {
        FieldType.Message => Link(NameOf(field.MessageType)),
        FieldType.Enum => Link(NameOf(field.EnumType)),
        var scalar => scalar.ToString().ToLowerInvariant(),
    };

    // The name of a nested type starts with the name of its message.
    private static string NameOf(DescriptorBase type) => type.FullName[(type.File.Package.Length + 1)..];

    private static string Link(string heading) => $"[{heading}](#{heading.Replace(".", "", StringComparison.Ordinal).ToLowerInvariant()})";

    private static string Table(string[] columns, IEnumerable<string[]> rows) => string.Join('\n',
        [Row(columns), $"|{string.Concat(columns.Select(static _ => "---|"))}", .. rows.Select(Row)]);

    private static string Row(string[] cells) => $"| {string.Join(" | ", cells)} |";

    private static string Prose(IEnumerable<string> comment) => Markdown(string.Join('\n', comment));

    internal static string Cell(IEnumerable<string> comment) =>
        Markdown(string.Join(' ', comment.Where(static line => line.Length > 0))).Replace("|", "\\|", StringComparison.Ordinal);

    // Comments are plain text, apart from code in backticks and the paths of other pages.
    private static string Markdown(string text) => CodePageOrMarkup().Replace(text, static found => found switch
    {
        _ when found.Groups["page"] is { Success: true } page => $"[{found}](../{page})",
        _ when found.Groups["markup"].Success => $"\\{found}",
        _ => found.Value,
    });

    [GeneratedRegex(@"`[^`]*`|docs/(?<page>[\w/-]+\.md)|(?<markup>[\\*<\[$])")]
    private static partial Regex CodePageOrMarkup();
}
