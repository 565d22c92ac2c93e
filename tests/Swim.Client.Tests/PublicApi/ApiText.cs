using Google.Protobuf.Reflection;

namespace Swim.Client.Tests.PublicApi;

/// <summary>The protos in writing: a line for each field, value and method.</summary>
internal static class ApiText
{
    /// <summary>Each message, enum and service of a proto file with its fields, values and methods.</summary>
    public static IEnumerable<string> OfProto(FileDescriptor file) =>
        file.MessageTypes.SelectMany(static message => message.Fields.InFieldNumberOrder().Select(field => $"{message.FullName} {field.FieldNumber} {field.Name}: {TypeOf(field)}"))
            .Concat(file.EnumTypes.SelectMany(static type => type.Values.Select(value => $"{type.FullName} {value.Number} {value.Name}")))
            .Concat(file.Services.SelectMany(static service => service.Methods.Select(method => $"{service.FullName} {method.Name}({method.InputType.FullName}): {(method.IsServerStreaming ? "stream " : "")}{method.OutputType.FullName}")));

    private static string TypeOf(FieldDescriptor field)
    {
        var type = field.FieldType switch
        {
            FieldType.Message => field.MessageType.FullName,
            FieldType.Enum => field.EnumType.FullName,
            var scalar => scalar.ToString(),
        };
        return field.IsMap ? $"map of {type}" : field.IsRepeated ? $"repeated {type}" : type;
    }
}
