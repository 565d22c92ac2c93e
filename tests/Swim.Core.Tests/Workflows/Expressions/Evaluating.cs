using System.Text;
using Swim.Core.Workflows;

namespace Swim.Core.Tests.Workflows.Expressions;

/// <summary>Runs expressions in which every variable has the same value.</summary>
internal static class Evaluating
{
    public static readonly DocumentNode Input =
        Read("""{"name":"Ada","none":null,"list":[3,1,2],"three":3.0,"long":12345678901234567890.123456789}""");

    public static DocumentNode Read(string json) => JsonDocumentReader.Read(Encoding.UTF8.GetBytes(json)).Root!;

    public static Expression Parsed(string text) => Expression.Parse(text, out var fault) ?? throw new InvalidOperationException(fault);

    /// <summary>The result as JSON with single quotes, or the fault.</summary>
    public static string Outcome(string text, DocumentNode? input = null) =>
        Parsed(text).Evaluate(_ => input ?? Input, out var fault) is { } result
            ? Encoding.UTF8.GetString(CanonicalJson.Write(result)).Replace('"', '\'')
            : fault;

    public static string Repeat(string text, int count) => string.Concat(Enumerable.Repeat(text, count));
}
