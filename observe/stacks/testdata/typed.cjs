const e=Number(process.argv[2]),r=require("net").connect(e,"127.0.0.1",()=>{r.write("@mapped",()=>process.exit())});
//# sourceMappingURL=typed.cjs.map
