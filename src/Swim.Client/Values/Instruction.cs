using System.Buffers.Binary;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace Swim.Client.Values;

/// <summary>One step of a compiled method. Reflection has no other way to tell which field a property shows.</summary>
/// <param name="Code">What it does.</param>
/// <param name="Member">The field or method that it names, if any.</param>
internal readonly record struct Instruction(OpCode Code, MemberInfo? Member)
{
    private const byte LongCodeMark = 0xFE;

    private static readonly Dictionary<short, OpCode> Codes =
        typeof(OpCodes).GetFields().Select(static field => (OpCode)field.GetValue(null)!).ToDictionary(static code => code.Value);

    /// <summary>The steps of a method; none where it has no body that can be read.</summary>
    public static List<Instruction> Of(MethodBase? method)
    {
        var body = RuntimeFeature.IsDynamicCodeSupported ? method?.GetMethodBody()?.GetILAsByteArray() ?? [] : [];
        var steps = new List<Instruction>();
        for (var at = 0; at < body.Length;)
        {
            var code = Codes[body[at] == LongCodeMark ? BinaryPrimitives.ReadInt16BigEndian(body.AsSpan(at)) : body[at]];
            var operand = body.AsSpan(at + code.Size);
            var namesMember = code.OperandType is OperandType.InlineField or OperandType.InlineMethod;
            steps.Add(new Instruction(code, namesMember ? Resolve(method!, BinaryPrimitives.ReadInt32LittleEndian(operand)) : null));
            RemoveProbe(steps);
            at += code.Size + SizeOf(code.OperandType, operand);
        }

        return steps;
    }

    /// <summary>True where the name of its code begins with one of these, as <c>ldc.i4.1</c> does with <c>ldc</c>.</summary>
    public bool Is(params ReadOnlySpan<string> families)
    {
        foreach (var family in families)
        {
            if (Code.Name!.StartsWith(family, StringComparison.Ordinal)) return true;
        }

        return false;
    }

    /// <summary>True where it gives that field a value.</summary>
    public bool Stores(FieldInfo field) => Code == OpCodes.Stfld && Member?.HasSameMetadataDefinitionAs(field) == true;

    // Tools that measure coverage put a probe before each statement. With those, no getter would merely show its field.
    private static void RemoveProbe(List<Instruction> steps)
    {
        var length = steps switch
        {
            [.., _, var call] when call.IsOf("Coverlet.Core.Instrumentation") => 2,
            [.., var hits, _, _, _, var store] when hits.IsOf("Microsoft.CodeCoverage") && store.Is("stind") => 5,
            // Under its profiler, the same tool writes to a fixed address.
            [.., var address, _, var store] when store.Is("stind.i1") && address.Is("ldc.i8") => 3,
            _ => 0,
        };
        steps.RemoveRange(steps.Count - length, length);
    }

    private static MemberInfo? Resolve(MethodBase method, int token)
    {
        try
        {
            var own = method.IsGenericMethod ? method.GetGenericArguments() : null;
            return method.Module.ResolveMember(token, method.DeclaringType?.GenericTypeArguments, own);
        }
        catch (Exception fault) when (fault is ArgumentException or TypeLoadException or IOException or MissingMemberException)
        {
            // A method may name an assembly that the program does not have, on a path that it never takes.
            return null;
        }
    }

    private static int SizeOf(OperandType kind, ReadOnlySpan<byte> operand) => kind switch
    {
        OperandType.InlineNone => 0,
        OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
        OperandType.InlineVar => 2,
        OperandType.InlineI8 or OperandType.InlineR => 8,
        OperandType.InlineSwitch => 4 * (1 + BinaryPrimitives.ReadInt32LittleEndian(operand)),
        _ => 4,
    };

    private bool IsOf(string space) => Member?.DeclaringType?.Namespace?.StartsWith(space, StringComparison.Ordinal) == true;
}
