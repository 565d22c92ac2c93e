using System.Reflection;
using System.Reflection.Emit;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;

namespace Swim.StartupProfile;

/// <summary>
/// Writes a profile for the ReadyToRun compiler. That is an assembly whose method AssemblyDictionary names groups, and a group is a method
/// with "ldtoken; pop" for each method of the profile.
/// </summary>
internal static class MibcFile
{
    private const int EntryBytes = 6;

    public static byte[] Of(IEnumerable<MethodBase> methods)
    {
        var assembly = new PersistedAssemblyBuilder(new AssemblyName("startup"), typeof(object).Assembly);
        var module = assembly.DefineDynamicModule("startup");
        var group = Define(module, "Group");
        var entries = group.GetILGenerator();
        foreach (var method in methods)
        {
            if (method is ConstructorInfo constructor) entries.Emit(OpCodes.Newobj, constructor);
            else entries.Emit(OpCodes.Ldtoken, (MethodInfo)method);
            entries.Emit(OpCodes.Pop);
        }

        var groups = Define(module, "AssemblyDictionary").GetILGenerator();
        groups.Emit(OpCodes.Ldstr, "System.Private.CoreLib;");
        groups.Emit(OpCodes.Ldtoken, group);
        groups.Emit(OpCodes.Pop);
        module.CreateGlobalFunctions();
        using var image = new MemoryStream();
        assembly.Save(image);
        return WithLdtokenOnly(image.ToArray());
    }

    private static MethodBuilder Define(ModuleBuilder module, string name) =>
        module.DefineGlobalMethod(name, MethodAttributes.Public | MethodAttributes.Static, typeof(void), []);

    // The generator refuses ldtoken for a constructor, so newobj has kept its place.
    private static byte[] WithLdtokenOnly(byte[] image)
    {
        using var reader = new PEReader(new MemoryStream(image));
        var metadata = reader.GetMetadataReader();
        var group = metadata.GetMethodDefinition(metadata.MethodDefinitions.First());
        var code = reader.GetMethodBody(group.RelativeVirtualAddress).GetILBytes()!;
        var start = image.AsSpan().IndexOf(code);
        for (var at = 0; at < code.Length; at += EntryBytes) image[start + at] = (byte)ILOpCode.Ldtoken;
        return image;
    }
}
