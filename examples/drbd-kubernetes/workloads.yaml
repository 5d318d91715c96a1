# A web server that responds with the name of its node.
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  selector:
    matchLabels: { app: web }
  template:
    metadata:
      labels: { app: web }
    spec:
      containers:
        - name: web
          image: localhost/busybox:1
          env:
            - { name: NODE, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }
          command:
            - sh
            - -c
            - |
              trap exit TERM
              echo $NODE >/tmp/index.html
              httpd -f -p 8080 -h /tmp & wait
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec:
  selector: { app: web }
  ports: [{ port: 8080 }]
---
# A Pod that must never run twice. It appends its identity to a file that both simulated hosts share.
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: ledger }
spec:
  selector:
    matchLabels: { app: ledger }
  template:
    metadata:
      labels: { app: ledger }
    spec:
      volumes:
        - { name: ledger, hostPath: { path: /srv/share/ledger, type: FileOrCreate } }
      containers:
        - name: ledger
          image: localhost/busybox:1
          volumeMounts: [{ name: ledger, mountPath: /ledger }]
          env:
            - { name: NODE, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.uid } } }
          command:
            - sh
            - -c
            - |
              trap exit TERM
              while echo $NODE $POD >>/ledger; do sleep 0.1; done
