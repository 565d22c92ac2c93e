using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.Contract;

/// <summary>The <see cref="SensitivePaths"/> that a worker has declared for a handler.</summary>
internal sealed record MarkDeclaration(string Tool, string Paths)
{
    public static WireForm<MarkDeclaration> Form { get; } = new(
        2,
        static (ref to, declaration) =>
        {
            to.Write(declaration.Tool);
            to.Write(declaration.Paths);
        },
        static (ref from) => new(from.ReadText(SensitivePaths.BytesMax), from.ReadText(SensitivePaths.BytesMax)));
}
